/** A binary min-heap of the entries that have an expiry time, ordered by that time. */
import { PriorityQueue } from '@rsl/scheduling';
import type { Entry } from './entry.ts';

/** Ties are broken by key, so the expiry order does not depend on the order of insertion. */
export class ExpiryHeap {
  #entries = new PriorityQueue(isBefore);

  get size(): number {
    return this.#entries.size;
  }

  get first(): Entry | undefined {
    return this.#entries.first;
  }

  /** Inserts or repositions the entry. If `expireAtMs` is 0, removes the entry from the heap. */
  setExpiry(entry: Entry, expireAtMs: number): void {
    entry.expireAtMs = expireAtMs;
    if (expireAtMs === 0) this.remove(entry);
    else if (entry.heapIndex < 0) this.#entries.add(entry);
    else this.#entries.reorder(entry);
  }

  /** Removes the entry but keeps its `expireAtMs`, which a snapshot in progress may still read. */
  remove(entry: Entry): void {
    if (entry.heapIndex >= 0) this.#entries.remove(entry);
  }

  /** Puts `replacement` in the place of `entry`. Both must have the same key and expiry. */
  replace(entry: Entry, replacement: Entry): void {
    if (entry.heapIndex >= 0) this.#entries.replace(entry, replacement);
  }

  /** Returns a function that reverses the call. */
  clear(): () => void {
    const before = this.#entries;
    this.#entries = new PriorityQueue(isBefore);
    return () => {
      this.#entries = before;
    };
  }
}

const isBefore = (a: Entry, b: Entry): boolean =>
  a.expireAtMs < b.expireAtMs || (a.expireAtMs === b.expireAtMs && a.key < b.key);
