/**
 * A queue of watched queries that may use only a share of the thread's time. However many queries
 * are watched, the replica then keeps voting, and watchers merely skip more intermediate results.
 */
import type { Clock } from '@rsl/core';
import { workSliceMs } from '../work-share.ts';

export class EvaluationQueue<Entry> {
  /** In the order in which they are due. */
  readonly entries = new Set<Entry>();
  readonly #share: number;
  /** A token bucket: the time that the queue may still use, up to one slice. */
  #creditMs = 0;
  #creditedAtMs = -Infinity;

  /** `share` is a fraction of the time, such as 1/2. */
  constructor(share: number) {
    this.#share = share;
  }

  /**
   * Calls `evaluate` for the first entry for as long as `isDue` holds for it and time is left.
   * `evaluate` must remove the entry, or move it to the end. Returns how long to wait before the
   * next call, or Infinity if nothing is due.
   */
  run(
    clock: Pick<Clock, 'nowMs'>,
    isDue: (entry: Entry) => boolean,
    evaluate: (entry: Entry) => void,
  ): number {
    if (this.entries.size === 0) return Infinity;
    let nowMs = clock.nowMs();
    const earnedMs = (nowMs - this.#creditedAtMs) * this.#share;
    // A queue with a small share also gets short slices, so that it does not delay the others.
    const sliceMs = Math.min(workSliceMs, 100 * this.#share);
    this.#creditMs = Math.min(sliceMs, this.#creditMs + earnedMs);
    this.#creditedAtMs = nowMs;
    for (const entry of this.entries) {
      if (!isDue(entry)) break;
      if (this.#creditMs <= 0) return (sliceMs / 2 - this.#creditMs) / this.#share;
      evaluate(entry);
      const startMs = nowMs;
      nowMs = clock.nowMs();
      this.#creditMs -= nowMs - startMs;
    }
    return Infinity;
  }
}
