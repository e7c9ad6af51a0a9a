/**
 * Decides how long a client waits for a connection. Connecting takes up to four round trips, so the
 * configured timeout is too short on a slow network. A longer one would delay every failover.
 */

/** The longest timeout, as a multiple of the configured one. */
const growthMax = 8;

export class ConnectTimeout {
  readonly #timeoutMsMin: number;
  readonly #addressCount: number;
  /** The attempts that have timed out since the last successful one. */
  #timeoutCount = 0;
  /** The time allowed for an attempt, including the handshake. */
  timeoutMs: number;

  constructor(timeoutMsMin: number, addressCount: number) {
    this.timeoutMs = this.#timeoutMsMin = timeoutMsMin;
    this.#addressCount = addressCount;
  }

  /**
   * Switches to the longest timeout once more attempts have timed out than a minority of dead
   * replicas would explain. Either the network is slow, or there is no quorum to fail over to.
   */
  onTimeout(): void {
    this.#timeoutCount += 1;
    if (this.#timeoutCount > this.#addressCount / 2)
      this.timeoutMs = growthMax * this.#timeoutMsMin;
  }

  /** Allows the next attempt twice the time that this one took. */
  onConnected(tookMs: number): void {
    const timeoutMsMin = this.#timeoutMsMin;
    this.#timeoutCount = 0;
    this.timeoutMs = Math.min(
      growthMax * timeoutMsMin,
      Math.max(timeoutMsMin, Math.ceil(2 * tookMs)),
    );
  }
}
