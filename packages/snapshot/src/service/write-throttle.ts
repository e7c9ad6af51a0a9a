/** Limits the rate at which a snapshot is written to disk. */

/** A writer that was delayed may make up for this much lost time. The cap prevents large bursts. */
const creditMsMax = 20;

export class WriteThrottle {
  readonly #bytesPerMs: number;
  /** The time at which the bytes written so far no longer exceed the rate limit. */
  #nextWriteAtMs = -Infinity;

  /** A rate of 0 means unlimited. */
  constructor(bytesPerSecondMax: number) {
    this.#bytesPerMs = bytesPerSecondMax === 0 ? Infinity : bytesPerSecondMax / 1_000;
  }

  recordWrite(bytes: number, nowMs: number): void {
    this.#nextWriteAtMs =
      Math.max(this.#nextWriteAtMs, nowMs - creditMsMax) + bytes / this.#bytesPerMs;
  }

  /** How long the next write must wait. */
  waitMs(nowMs: number): number {
    return Math.max(0, this.#nextWriteAtMs - nowMs);
  }
}
