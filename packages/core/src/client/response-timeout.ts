/** Decides when a client gives up on an unresponsive replica and tries another. */
import type { ClientTimings } from './client-options.ts';

export class ResponseTimeout {
  readonly #timings: ClientTimings;
  #waitingSinceMs = Infinity;
  #timeoutMs: number;

  constructor(timings: ClientTimings) {
    this.#timings = timings;
    this.#timeoutMs = timings.responseTimeoutMsMin;
  }

  onResponse(): void {
    this.#waitingSinceMs = Infinity;
    this.#timeoutMs = this.#timings.responseTimeoutMsMin;
  }

  /** Call on every tick. Returns true, and doubles the timeout, if a response is overdue. */
  checkExpired(isAwaitingResponse: boolean, nowMs: number): boolean {
    this.#waitingSinceMs = isAwaitingResponse ? Math.min(this.#waitingSinceMs, nowMs) : Infinity;
    if (nowMs - this.#waitingSinceMs < this.#timeoutMs) return false;
    this.#waitingSinceMs = Infinity;
    this.#timeoutMs = Math.min(this.#timings.responseTimeoutMsMax, 2 * this.#timeoutMs);
    return true;
  }
}
