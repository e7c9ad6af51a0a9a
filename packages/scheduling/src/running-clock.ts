/**
 * Measures *running time*, which excludes the periods in which this event loop was blocked. Use it
 * for a timeout that blames something else, whose answer could not be read during those periods.
 */
export class RunningClock {
  readonly #gapMsMax: number;
  #readAtMs: number;
  #runningMs = 0;

  /**
   * Read the clock on every tick. Of the gap between two readings, at most `gapMsMax` counts. The
   * clock starts at `startMs`, or by default at its first reading.
   */
  constructor(gapMsMax: number, startMs = Infinity) {
    this.#gapMsMax = gapMsMax;
    this.#readAtMs = startMs;
  }

  /** Returns the running time since the start. `nowMs` comes from a monotonic clock. */
  read(nowMs: number): number {
    this.advance(nowMs);
    return this.#runningMs;
  }

  /** Like `read`, but returns the running time since the previous reading. */
  advance(nowMs: number): number {
    const stepMs = Math.min(Math.max(0, nowMs - this.#readAtMs), this.#gapMsMax);
    this.#readAtMs = nowMs;
    this.#runningMs += stepMs;
    return stepMs;
  }
}
