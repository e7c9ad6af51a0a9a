/**
 * A queue of watched queries that may use only a share of the thread's time. However many queries
 * are watched, the replica then keeps voting, and watchers merely skip more intermediate results.
 * The owners of the queries take turns, so that one client cannot hold up all the others.
 */
import type { Clock } from '@rsl/core';
import { workSliceMs } from '../work-share.ts';

/** An owner's turn ends with the first evaluation that finishes after this time. */
const turnMs = 1;

export class EvaluationQueue<Entry extends { readonly owner: unknown }> {
  /** The owners in the order of their turns, each with its entries, earliest due first. */
  readonly #entriesByOwner = new Map<unknown, Set<Entry>>();
  readonly #share: number;
  /** A token bucket: the time that the queue may still use, up to one slice. */
  #creditMs = 0;
  #creditedAtMs = -Infinity;

  /** `share` is a fraction of the time, such as 1/2. */
  constructor(share: number) {
    this.#share = share;
  }

  get isEmpty(): boolean {
    return this.#entriesByOwner.size === 0;
  }

  /** Adds `entry` at the end, unless it is already in the queue. */
  add(entry: Entry): void {
    const entries = this.#entriesByOwner.get(entry.owner);
    if (entries === undefined) this.#entriesByOwner.set(entry.owner, new Set([entry]));
    else entries.add(entry);
  }

  delete(entry: Entry): void {
    const entries = this.#entriesByOwner.get(entry.owner);
    entries?.delete(entry);
    if (entries?.size === 0) this.#entriesByOwner.delete(entry.owner);
  }

  /**
   * Calls `evaluate` for each owner's first entry, as long as `isDue` holds and time is left.
   * `evaluate` must remove the entry, or move it to the end. Returns how long to wait before the
   * next call, or Infinity if nothing is due.
   */
  run(
    clock: Pick<Clock, 'nowMs'>,
    isDue: (entry: Entry) => boolean,
    evaluate: (entry: Entry) => void,
  ): number {
    if (this.isEmpty) return Infinity;
    let nowMs = clock.nowMs();
    const earnedMs = (nowMs - this.#creditedAtMs) * this.#share;
    // A queue with a small share also gets short slices, so that it does not delay the others.
    const sliceMs = Math.min(workSliceMs, 100 * this.#share);
    this.#creditMs = Math.min(sliceMs, this.#creditMs + earnedMs);
    this.#creditedAtMs = nowMs;
    for (const [owner, entries] of this.#entriesByOwner) {
      const turnEndMs = nowMs + turnMs;
      let hasEvaluated = false;
      for (const entry of entries) {
        if (!isDue(entry)) break;
        if (this.#creditMs <= 0) return (sliceMs / 2 - this.#creditMs) / this.#share;
        evaluate(entry);
        hasEvaluated = true;
        const startMs = nowMs;
        nowMs = clock.nowMs();
        this.#creditMs -= nowMs - startMs;
        if (nowMs >= turnEndMs || this.#creditMs <= 0) break;
      }
      // The loop reaches a moved owner again.
      if (hasEvaluated) this.#moveToEnd(owner);
    }
    return Infinity;
  }

  #moveToEnd(owner: unknown): void {
    const entries = this.#entriesByOwner.get(owner);
    this.#entriesByOwner.delete(owner);
    if (entries !== undefined) this.#entriesByOwner.set(owner, entries);
  }
}
