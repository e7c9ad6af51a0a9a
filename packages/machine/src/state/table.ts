/**
 * The entries of a map or a set in the state. A `Map` cannot put a deleted key back in its place,
 * so a table keeps its entries in an array, in which a deletion leaves a hole. V8 builds its own
 * maps in the same way (J. Orendorff, "Deterministic hash tables").
 */
import { indexKeyOf } from '@rsl/bytes';
import { ensures } from '@rsl/contracts';

const deleted = Symbol('deleted');
/** Up to this many entries are searched one by one, which saves the memory of an index. */
const unindexedEntriesMax = 8;
/** A `Map` blocks the thread while it grows, and holds only 2^24 keys, so an index has several. */
const keysPerMapMax = 2 ** 20;
/** Each deletion pays for compacting this many entries, so that compaction outpaces deletions. */
const compactedPerDeletion = 8;

const isSameKey = (a: unknown, b: unknown): boolean => a === b || Object.is(a, b);

export class Table {
  /** 1 for the keys of a set, or 2 for the alternating keys and values of a map. */
  readonly width: number;
  items: unknown[] = [];
  size = 0;
  /**
   * Maps `indexKeyOf(key)`, which clients cannot make collide, to the key's *position*. That is its
   * index in `items`, or was until a deletion.
   */
  #index: Map<unknown, number>[] | undefined;
  /** All entries before this position are deleted, so that a queue finds its head at once. */
  #head = 0;
  /** A compaction in progress has filled the positions before `#gapStart`, and emptied the gap. */
  #gapStart = 0;
  #gapEnd = 0;

  constructor(width: number) {
    this.width = width;
  }

  /** Returns the position of `key`, or -1. */
  find(key: unknown): number {
    const { items, width } = this;
    const index = this.#index;
    if (index === undefined) {
      for (let at = 0; at < items.length; at += width) if (isSameKey(items[at], key)) return at;
      return -1;
    }
    const indexKey = indexKeyOf(key);
    for (let i = 0; i < index.length; i += 1) {
      const map = index[i] as Map<unknown, number>;
      const position = map.get(indexKey);
      if (position === undefined) continue;
      // The index has every present key. If it has no others, it has no outdated position.
      if (index.length === 1 && map.size === this.size) return position;
      return position < items.length && isSameKey(items[position], key) ? position : -1;
    }
    return -1;
  }

  /** Returns the first position from `start` on that holds an entry, or -1. */
  next(start: number): number {
    const { items, width } = this;
    for (let at = Math.max(start, this.#head); at < items.length; at += width) {
      // No item but `deleted` is a symbol. This test is faster than comparing a key with it.
      if (typeof items[at + width - 1] !== 'symbol') return at;
      if (at === this.#gapStart && this.#gapEnd > at) at = this.#gapEnd - width;
    }
    return -1;
  }

  /** Replaces the value of a key, or else appends an entry. A set ignores `value`. */
  set(key: unknown, value?: unknown): void {
    const position = this.find(key);
    this.put(position < 0 ? this.items.length : position, key, value);
  }

  /** Stores an entry at the end, at its present position, or where it was deleted. */
  put(position: number, key: unknown, value: unknown): void {
    const { items, width } = this;
    const isNew = position === items.length || items[position] === deleted;
    // Index first: a call may overflow the stack, and must not leave the change half done.
    if (isNew && (this.#index !== undefined || position >= unindexedEntriesMax * width))
      this.#addToIndex(indexKeyOf(key), position);
    items[position] = key === 0 ? 0 : key; // As in a `Map`, -0 becomes 0.
    if (width === 2) items[position + 1] = value;
    if (!isNew) return;
    this.size += 1;
    this.#head = Math.min(this.#head, position);
  }

  #createIndex(): Map<unknown, number>[] {
    const map = new Map<unknown, number>();
    for (let at = this.next(0); at >= 0; at = this.next(at + this.width))
      map.set(indexKeyOf(this.items[at]), at);
    return [map];
  }

  #addToIndex(indexKey: unknown, position: number): void {
    const index = (this.#index ??= this.#createIndex());
    let map =
      index.length === 1 && (index[0] as Map<unknown, number>).size < keysPerMapMax
        ? index[0]
        : (index.find((one) => one.has(indexKey)) ?? index.find((one) => one.size < keysPerMapMax));
    if (map === undefined) index.push((map = new Map()));
    map.set(indexKey, position);
  }

  #removeFromIndex(key: unknown): void {
    if (this.#index === undefined) return;
    const indexKey = indexKeyOf(key);
    this.#index.some((map) => map.delete(indexKey));
  }

  /** Must be followed by `put` at the same position, or by `completeDeletion`. */
  delete(position: number): void {
    const { items, width } = this;
    const head = position === this.#head ? this.next(position + width) : this.#head;
    items[position] = deleted;
    if (width === 2) items[position + 1] = deleted;
    this.size -= 1;
    this.#head = head < 0 ? items.length : head;
  }

  /** Undoes the latest append. */
  deleteLast(): void {
    const position = this.items.length - this.width;
    this.#removeFromIndex(this.items[position]);
    this.delete(position);
    this.items.length = position;
    this.#head = Math.min(this.#head, position);
  }

  /** Frees the memory of a deleted key. It changes the positions of other keys. */
  completeDeletion(key: unknown): void {
    if (this.find(key) < 0) this.#removeFromIndex(key);
    const { items, size, width } = this;
    if (this.#gapEnd === 0 && items.length < 2 * size * width) return;
    let to = this.#head >= this.#gapStart ? 0 : this.#gapStart;
    let from = Math.max(this.#gapEnd, this.#head);
    for (let count = 0; count < compactedPerDeletion && from < items.length; count += 1) {
      if (items[from] !== deleted) {
        if (to < from) this.#move(from, to);
        to += width;
      }
      from += width;
    }
    const isDone = from === items.length;
    if (isDone) items.length = to;
    this.#head = Math.min(this.#head, items.length);
    this.#gapStart = isDone ? 0 : to;
    this.#gapEnd = isDone ? 0 : from;
    ensures(() => items.length >= size * width, 'table-1: a compaction loses no entries');
  }

  #move(from: number, to: number): void {
    const { items, width } = this;
    if (this.#index !== undefined) this.#addToIndex(indexKeyOf(items[from]), to);
    for (let i = 0; i < width; i += 1) {
      items[to + i] = items[from + i];
      items[from + i] = deleted;
    }
    this.#head = Math.min(this.#head, to);
  }

  /** Returns a copy of `items` without the holes. */
  copyItems(): unknown[] {
    const copy = this.items.slice();
    if (copy.length === this.size * this.width) return copy;
    let length = 0;
    for (const item of this.items) if (item !== deleted) copy[length++] = item;
    copy.length = length;
    return copy;
  }
}
