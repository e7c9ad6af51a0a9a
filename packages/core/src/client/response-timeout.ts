/**
 * Decides when a client gives up on an unresponsive replica and tries another. Switching sends all
 * pending commands again, so the timeout allows for the time that they need on a slow link.
 */
import type { ClientTimings } from './client-options.ts';

/** The slowest link that a client waits for, about 0.5 Mbit/s. A command of 1 MiB gets 16 s. */
const linkBytesPerMs = 64;

export class ResponseTimeout {
  readonly #timings: ClientTimings;
  #waitingSinceMs = Infinity;
  /** The length of the current wait, as of the last tick. */
  #waitedMs = 0;
  #timeoutMs: number;
  /** The time allowed for the largest frame of commands, until `#largeThrough` is answered. */
  #transferMs = 0;
  #largeThrough = 0;
  #partialBytes = 0;

  constructor(timings: ClientTimings) {
    this.#timings = timings;
    this.#timeoutMs = timings.responseTimeoutMsMin;
  }

  /** The next response gets twice as long as this one took, within the configured range. */
  onResponse(): void {
    // Responses that arrive together follow the same wait.
    if (this.#waitingSinceMs !== Infinity || this.#waitedMs === 0) {
      const { responseTimeoutMsMax, responseTimeoutMsMin } = this.#timings;
      const measuredMs = Math.min(responseTimeoutMsMax, 2 * this.#waitedMs);
      this.#timeoutMs = Math.max(responseTimeoutMsMin, measuredMs);
    }
    this.#waitingSinceMs = Infinity;
  }

  /** Called for each frame of commands. `lastSequence` is at or after its last command. */
  onCommandsSent(bytes: number, lastSequence: number): void {
    const transferMs = bytes / linkBytesPerMs;
    if (transferMs <= this.#timings.responseTimeoutMsMin) return;
    this.#transferMs = Math.max(this.#transferMs, transferMs);
    this.#largeThrough = Math.max(this.#largeThrough, lastSequence);
  }

  /** Call on every tick, with the last finished command and the size of an incomplete response. */
  onProgress(doneThrough: number, partialBytes: number): void {
    if (doneThrough >= this.#largeThrough) this.#transferMs = 0;
    if (partialBytes > this.#partialBytes) this.#waitingSinceMs = Infinity;
    this.#partialBytes = partialBytes;
  }

  /** Call on every tick. Returns true, and doubles the timeout, if a response is overdue. */
  checkExpired(isAwaitingResponse: boolean, nowMs: number): boolean {
    this.#waitingSinceMs = isAwaitingResponse ? Math.min(this.#waitingSinceMs, nowMs) : Infinity;
    this.#waitedMs = Math.max(0, nowMs - this.#waitingSinceMs);
    if (this.#waitedMs < Math.max(this.#timeoutMs, this.#transferMs)) return false;
    this.#waitingSinceMs = Infinity;
    this.#waitedMs = 0;
    this.#timeoutMs = Math.min(this.#timings.responseTimeoutMsMax, 2 * this.#timeoutMs);
    return true;
  }
}
