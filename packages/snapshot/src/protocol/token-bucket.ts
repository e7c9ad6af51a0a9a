/**
 * Limits a rate in bytes per second, with bursts of up to 100 ms worth of bytes. A request of any
 * size succeeds while tokens remain. The token count may go negative, which delays later requests.
 */
export class TokenBucket {
  readonly #bytesPerMs: number;
  readonly #capacityBytes: number;
  #tokens: number;
  #refilledAtMs: number | undefined;

  /** A rate of 0 means unlimited. */
  constructor(bytesPerSecondMax: number) {
    this.#bytesPerMs = bytesPerSecondMax / 1_000;
    this.#capacityBytes = Math.max(1, bytesPerSecondMax / 10);
    this.#tokens = this.#capacityBytes;
  }

  tryConsume(bytes: number, nowMs: number): boolean {
    if (this.#bytesPerMs === 0) return true;
    const elapsedMs = Math.max(0, nowMs - (this.#refilledAtMs ?? nowMs));
    this.#refilledAtMs = nowMs;
    this.#tokens = Math.min(this.#capacityBytes, this.#tokens + elapsedMs * this.#bytesPerMs);
    if (this.#tokens <= 0) return false;
    this.#tokens -= bytes;
    return true;
  }
}
