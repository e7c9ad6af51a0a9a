/** A binary min-heap of the entries that have an expiry time, ordered by that time. */
import type { Entry } from './entry.ts';

/** Ties are broken by key, so the expiry order does not depend on the order of insertion. */
export class ExpiryHeap {
  #entries: Entry[] = [];

  get size(): number {
    return this.#entries.length;
  }

  get first(): Entry | undefined {
    return this.#entries[0];
  }

  /** Inserts or repositions the entry. If `expireAtMs` is 0, removes the entry from the heap. */
  setExpiry(entry: Entry, expireAtMs: number): void {
    entry.expireAtMs = expireAtMs;
    if (expireAtMs === 0) return this.remove(entry);
    if (entry.heapIndex < 0) {
      entry.heapIndex = this.#entries.length;
      this.#entries.push(entry);
    }
    this.#sift(entry);
  }

  /** Removes the entry but keeps its `expireAtMs`, which a snapshot in progress may still read. */
  remove(entry: Entry): void {
    const index = entry.heapIndex;
    if (index < 0) return;
    entry.heapIndex = -1;
    const last = this.#entries.pop() as Entry;
    if (last === entry) return;
    this.#put(last, index);
    this.#sift(last);
  }

  /** Puts `replacement` in the place of `entry`. Both must have the same key and expiry. */
  replace(entry: Entry, replacement: Entry): void {
    if (entry.heapIndex >= 0) this.#put(replacement, entry.heapIndex);
  }

  /** Returns a function that reverses the call. */
  clear(): () => void {
    const before = this.#entries;
    this.#entries = [];
    return () => void (this.#entries = before);
  }

  #sift(entry: Entry): void {
    let index = entry.heapIndex;
    while (index > 0) {
      const parent = this.#entries[(index - 1) >> 1] as Entry;
      if (!isBefore(entry, parent)) break;
      this.#put(parent, index);
      index = (index - 1) >> 1;
    }
    while (true) {
      const child = this.#smallerChild(index);
      if (child === undefined || !isBefore(child, entry)) break;
      const next = child.heapIndex;
      this.#put(child, index);
      index = next;
    }
    this.#put(entry, index);
  }

  #smallerChild(index: number): Entry | undefined {
    const left = this.#entries[2 * index + 1];
    const right = this.#entries[2 * index + 2];
    return left !== undefined && right !== undefined && isBefore(right, left) ? right : left;
  }

  #put(entry: Entry, index: number): void {
    this.#entries[index] = entry;
    entry.heapIndex = index;
  }
}

const isBefore = (a: Entry, b: Entry): boolean =>
  a.expireAtMs < b.expireAtMs || (a.expireAtMs === b.expireAtMs && a.key < b.key);
