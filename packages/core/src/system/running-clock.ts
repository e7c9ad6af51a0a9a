/**
 * Measures *running time*, which excludes the periods in which this event loop was blocked. Use it
 * for a timeout that blames something else, whose answer could not be read during those periods.
 */
export class RunningClock {
  readonly #gapMsMax: number;
  #readAtMs = Infinity;
  #runningMs = 0;

  /** Read the clock on every tick. Of the gap between two readings, at most `gapMsMax` counts. */
  constructor(gapMsMax: number) {
    this.#gapMsMax = gapMsMax;
  }

  /** Returns the running time since the first reading. `nowMs` comes from a monotonic clock. */
  read(nowMs: number): number {
    this.#runningMs += Math.min(Math.max(0, nowMs - this.#readAtMs), this.#gapMsMax);
    this.#readAtMs = nowMs;
    return this.#runningMs;
  }
}
