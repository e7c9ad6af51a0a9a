/**
 * Limits a byte rate, allowing a burst of 100 ms worth of bytes plus one request. A request may
 * overdraw the bucket, which delays later requests.
 */
export class TokenBucket {
  readonly #bytesPerMs: number;
  readonly #bytesMax: number;
  #bytes: number;
  #refilledMs: number | undefined;

  /** 0 means unlimited. */
  constructor(bytesPerSecondMax: number) {
    this.#bytesPerMs = bytesPerSecondMax / 1_000;
    this.#bytesMax = Math.max(1, bytesPerSecondMax / 10);
    this.#bytes = this.#bytesMax;
  }

  tryConsume(bytes: number, nowMs: number): boolean {
    if (this.#bytesPerMs === 0) return true;
    const elapsedMs = Math.max(0, nowMs - (this.#refilledMs ?? nowMs));
    this.#refilledMs = nowMs;
    this.#bytes = Math.min(this.#bytesMax, this.#bytes + elapsedMs * this.#bytesPerMs);
    if (this.#bytes <= 0) return false;
    this.#bytes -= bytes;
    return true;
  }
}
