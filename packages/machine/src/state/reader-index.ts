/** Finds the watched queries that have read a key of the state, when that key is written. */
import { indexKeyOf } from '@rsl/bytes';
import { allKeys } from './view.ts';

export interface Reader {
  /** May be called once for each written key that this reader has read. */
  notify(): void;
}

/**
 * The readers of one key of one cell (an object of the state). A write takes the entry out of the
 * index, so later readers of that key get a new entry.
 */
export interface IndexEntry {
  readonly cell: object;
  /** A result of `indexKeyOf`, or `allKeys` for a read such as `size`. */
  readonly key: unknown;
  readonly readers: Set<Reader>;
  isWritten: boolean;
}

export class ReaderIndex {
  readonly #entries = new Map<object, Map<unknown, IndexEntry>>();
  /** The written entries whose readers have not all been notified. */
  readonly #written = new Set<IndexEntry>();

  get isEmpty(): boolean {
    return this.#entries.size === 0;
  }

  has(cell: object): boolean {
    return this.#entries.has(cell);
  }

  /** Returns the entry that `reader` has joined, or undefined if it was already in it. */
  add(cell: object, key: unknown, reader: Reader): IndexEntry | undefined {
    let byKey = this.#entries.get(cell);
    if (byKey === undefined) {
      byKey = new Map();
      this.#entries.set(cell, byKey);
    }
    let entry = byKey.get(key);
    if (entry === undefined || entry.isWritten) {
      entry = { cell, key: detached(key), readers: new Set(), isWritten: false };
      byKey.set(entry.key, entry);
    }
    if (entry.readers.has(reader)) return undefined;
    entry.readers.add(reader);
    return entry;
  }

  remove(entry: IndexEntry, reader: Reader): void {
    if (!entry.readers.delete(reader) || entry.readers.size > 0) return;
    this.#written.delete(entry);
    this.#unlink(entry);
  }

  /** Marks the entries that the write affects. It visits no reader. `key` may be `allKeys`. */
  onWrite(cell: object, key: unknown): void {
    const byKey = this.#entries.get(cell);
    if (byKey === undefined) return;
    const affected =
      key === allKeys ? byKey.values() : [byKey.get(indexKeyOf(key)), byKey.get(allKeys)];
    for (const entry of affected) {
      if (entry === undefined) continue;
      // If the stack overflows in these steps, the readers are at worst notified without need.
      this.#written.add(entry);
      entry.isWritten = true;
      this.#unlink(entry);
    }
  }

  onWriteToAll(): void {
    for (const cell of this.#entries.keys()) this.onWrite(cell, allKeys);
  }

  /** Notifies the readers of the written entries, and yields after each. */
  *notifyReaders(): Iterable<undefined> {
    for (const entry of this.#written) {
      for (const reader of entry.readers) {
        this.remove(entry, reader);
        reader.notify();
        yield;
      }
    }
  }

  #unlink(entry: IndexEntry): void {
    const byKey = this.#entries.get(entry.cell);
    if (byKey?.get(entry.key) !== entry) return;
    byKey.delete(entry.key);
    if (byKey.size === 0) this.#entries.delete(entry.cell);
  }
}

/** Copies a string, which may be a slice that keeps a much longer one in memory. */
const detached = (key: unknown): unknown => (typeof key === 'string' ? ` ${key}`.slice(1) : key);
