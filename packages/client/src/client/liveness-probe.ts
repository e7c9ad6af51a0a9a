/**
 * Tells a replica that hangs in a query from one that merely waits, for example for a leader. While
 * queries go unanswered, the client sends *probes*: requests that a replica answers at once.
 */

/** The wait before a probe is sent, and the time that the replica has to answer it. */
const probeIntervalMs = 400;

export class LivenessProbe {
  /** When the last probe was sent, or when a message last arrived or the wait began. */
  #sinceMs: number | undefined;
  /** The request number of the unanswered probe. */
  #number: number | undefined;

  /** Call on every tick. `send` returns the probe's request number. */
  onTick(isAwaitingQueries: boolean, nowMs: number, send: () => number): void {
    if (this.#number !== undefined) return;
    this.#sinceMs = isAwaitingQueries ? (this.#sinceMs ?? nowMs) : undefined;
    if (nowMs - (this.#sinceMs ?? nowMs) < probeIntervalMs) return;
    this.#number = send();
    this.#sinceMs = nowMs;
  }

  /** Returns true if the response answers the probe. */
  onResponse(number: number): boolean {
    const isProbe = number === this.#number;
    if (isProbe || this.#number === undefined) this.reset();
    return isProbe;
  }

  isOverdue(nowMs: number, roundTripMs: number): boolean {
    const waitedMs = nowMs - (this.#sinceMs ?? nowMs);
    return this.#number !== undefined && waitedMs >= probeIntervalMs + roundTripMs;
  }

  reset(): void {
    this.#number = this.#sinceMs = undefined;
  }
}
