/**
 * Pings the replica while the client waits for it. A replica answers a ping at once, so the answer
 * tells a replica that hangs from one that merely waits or is busy, and measures the round trip.
 */
import { pingIntervalMs } from '../protocol/client-messages.ts';

export class LivenessProbe {
  /** When the unanswered ping was sent, or else when the wait for the next one began. */
  #sinceMs: number | undefined;
  /** The request number of the unanswered ping. */
  #number: number | undefined;

  /** Call on every tick. `send` returns the ping's request number. */
  onTick(isWaiting: boolean, nowMs: number, send: () => number): void {
    if (this.#number !== undefined) return;
    this.#sinceMs = isWaiting ? (this.#sinceMs ?? nowMs) : undefined;
    if (nowMs - (this.#sinceMs ?? nowMs) < pingIntervalMs) return;
    this.#number = send();
    this.#sinceMs = nowMs;
  }

  /** If the response answers the ping, returns how long that has taken. */
  onResponse(number: number, nowMs: number): number | undefined {
    if (number !== this.#number) return undefined;
    const tookMs = nowMs - (this.#sinceMs ?? nowMs);
    this.reset();
    return tookMs;
  }

  isOverdue(nowMs: number, roundTripMs: number): boolean {
    const waitedMs = nowMs - (this.#sinceMs ?? nowMs);
    return this.#number !== undefined && waitedMs >= pingIntervalMs + roundTripMs;
  }

  reset(): void {
    this.#number = this.#sinceMs = undefined;
  }
}
