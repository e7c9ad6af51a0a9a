/** Limits the rate at which a snapshot is written to disk. */

/** A delayed writer may catch up on at most this much time, which prevents large bursts. */
const catchUpMsMax = 20;

export class WriteThrottle {
  readonly #bytesPerMs: number;
  /** The earliest time at which another write stays within the rate limit. */
  #nextWriteAtMs = -Infinity;

  /** A rate of 0 means unlimited. */
  constructor(bytesPerSecondMax: number) {
    this.#bytesPerMs = bytesPerSecondMax === 0 ? Infinity : bytesPerSecondMax / 1_000;
  }

  recordWrite(bytes: number, nowMs: number): void {
    this.#nextWriteAtMs =
      Math.max(this.#nextWriteAtMs, nowMs - catchUpMsMax) + bytes / this.#bytesPerMs;
  }

  waitMs(nowMs: number): number {
    return Math.max(0, this.#nextWriteAtMs - nowMs);
  }
}
