/** Records what each watched query has read, and tells its watch when any of that is written. */
import { indexKeyOf } from '@rsl/bytes';
import { runNotingClocks } from '../guards/determinism.ts';
import { tags } from '../values/tokens.ts';
import { Cell } from './cell.ts';
import { allKeys, type View } from './view.ts';

/** The parts of the state that one watched query has read. For `@rsl/client`. */
export interface ReadSet {
  /** Runs `query`, and replaces the set with what it reads, even if it throws. */
  record<T>(query: () => T): T;
  /**
   * True if the state is on disk, or the query has read a clock or a random source. Any slot may
   * then change its result, and `onChange` is not called.
   */
  readonly isPolled: boolean;
  /** True if something in the set has been written since `record`. */
  readonly isStale: boolean;
  /** The estimated heap of the set, with the keys that it keeps. */
  readonly bytes: number;
  /** Empties the set, which ends the notifications. */
  clear(): void;
}

/** Says which watched results the executed slots may have changed. For `@rsl/client`. */
export interface ChangeFeed {
  /** `onChange` is called by `notifyChanged`, at most once after each `record`. */
  createReadSet(onChange: () => void): ReadSet;
  /**
   * Calls `onChange` of each stale set, in short steps. A write itself visits no set,
   * so the time of a slot does not depend on the number of watchers.
   */
  notifyChanged(): Iterable<undefined>;
}

/** A larger set is *coarsened*: it keeps only the fields of the root that the query has read. */
const readsMax = 64;
const bytesPerRead = 512;
/** Stands for a cell in the reads of a coarsened set. Its keys are the fields of the root. */
const underRoot = {};

/** The sets that have read one key of one cell since it was last written. */
interface Readers {
  readonly cell: object;
  readonly key: unknown;
  readonly sets: Set<TrackedReadSet>;
  isWritten: boolean;
}

export class ReadSets implements ChangeFeed {
  readonly isTracked: boolean;
  readonly readers = new Map<object, Map<unknown, Readers>>();
  readonly #written = new Set<Readers>();
  /** The set of the query that is running, if it is watched. */
  recording: TrackedReadSet | undefined;

  constructor({ isTracked }: { readonly isTracked: boolean }) {
    this.isTracked = isTracked;
  }

  createReadSet(onChange: () => void): ReadSet {
    return new TrackedReadSet(this, onChange);
  }

  *notifyChanged(): Iterable<undefined> {
    for (const readers of this.#written) {
      for (const set of readers.sets) {
        this.remove(readers, set);
        set.notify();
        yield;
      }
    }
  }

  onWrite(view: View, key: unknown): void {
    if (this.readers.size === 0) return;
    this.#onWrite(view.cell, key);
    if (this.readers.has(underRoot)) this.#onWrite(underRoot, rootFieldOf(view, key));
  }

  onReplaced(): void {
    for (const cell of this.readers.keys()) this.#onWrite(cell, allKeys);
  }

  #onWrite(cell: object, key: unknown): void {
    const byKey = this.readers.get(cell);
    if (byKey === undefined) return;
    const all = key === allKeys ? byKey.values() : [byKey.get(indexKeyOf(key)), byKey.get(allKeys)];
    for (const readers of all) {
      if (readers === undefined) continue;
      // If the stack overflows in these steps, the sets are at worst notified without need.
      this.#written.add(readers);
      readers.isWritten = true;
      this.#unlink(readers);
    }
  }

  /** Returns the readers that `set` has joined, or undefined if it already was one of them. */
  add(cell: object, key: unknown, set: TrackedReadSet): Readers | undefined {
    let byKey = this.readers.get(cell);
    if (byKey === undefined) this.readers.set(cell, (byKey = new Map()));
    let readers = byKey.get(key);
    if (readers === undefined || readers.isWritten) {
      readers = { cell, key: detached(key), sets: new Set(), isWritten: false };
      byKey.set(readers.key, readers);
    }
    if (readers.sets.has(set)) return undefined;
    readers.sets.add(set);
    return readers;
  }

  remove(readers: Readers, set: TrackedReadSet): void {
    if (!readers.sets.delete(set) || readers.sets.size > 0) return;
    this.#written.delete(readers);
    this.#unlink(readers);
  }

  #unlink(readers: Readers): void {
    const byKey = this.readers.get(readers.cell);
    if (byKey?.get(readers.key) !== readers) return;
    byKey.delete(readers.key);
    if (byKey.size === 0) this.readers.delete(readers.cell);
  }
}

/** Bounds the time of a write at the end of a long linked list. */
const searchedParentsMax = 32;

/** Returns the field of the root under which a write is, or `allKeys` if there may be several. */
function rootFieldOf(written: View, key: unknown): unknown {
  if (written.parent === undefined) return key;
  let view = written;
  for (let count = 0; count < searchedParentsMax && !view.cell.isShared; count += 1) {
    const parent = view.parent as View;
    if (parent.parent === undefined) return parent.cell.tag >= tags.object ? view.key : allKeys;
    view = parent;
  }
  return allKeys;
}

/** Copies a string, which may be a slice that keeps a much longer one in memory. */
const detached = (key: unknown): unknown => (typeof key === 'string' ? ` ${key}`.slice(1) : key);

class TrackedReadSet implements ReadSet {
  readonly #all: ReadSets;
  readonly #onChange: () => void;
  /** A query mostly repeats its reads, so `record` keeps those that match, without allocating. */
  readonly #reads: Readers[] = [];
  /** How many of `#reads` the latest query has made. Any others are left from the one before. */
  #readCount = 0;
  #isNotified = false;
  /** While recording: the fields of the root that were read. Undefined if there are too many. */
  #fields: Set<unknown> | undefined;
  isCoarsened = false;
  isPolled = false;
  bytes = 0;

  constructor(all: ReadSets, onChange: () => void) {
    this.#all = all;
    this.#onChange = onChange;
  }

  get isStale(): boolean {
    return this.#reads.some(({ isWritten }) => isWritten);
  }

  record<T>(query: () => T): T {
    const all = this.#all;
    this.#readCount = 0;
    this.#isNotified = false;
    this.isPolled = !all.isTracked;
    if (this.isPolled) return query();
    this.isCoarsened = false;
    this.#fields = new Set();
    all.recording = this;
    try {
      return runNotingClocks(query, () => (this.isPolled = true));
    } finally {
      all.recording = undefined;
      this.#truncate(this.isCoarsened || this.isPolled ? 0 : this.#readCount);
      if (this.isCoarsened && !this.isPolled)
        for (const field of this.#fields ?? [allKeys]) this.#add(underRoot, field);
      this.#fields = undefined;
      this.bytes = 0;
      for (const { key } of this.#reads)
        this.bytes += bytesPerRead + (typeof key === 'string' ? 2 * key.length : 0);
    }
  }

  onRead({ cell, parent }: View, key: unknown): void {
    // An object from outside the state, such as an argument, can never become one of its keys.
    if (typeof key === 'object' && key !== null && !(key instanceof Cell)) return;
    if (parent === undefined && (this.#fields?.add(key).size ?? 0) > readsMax)
      this.#fields = undefined;
    this.isCoarsened ||= this.#readCount >= readsMax;
    if (!this.isCoarsened) this.#add(cell, key);
  }

  #add(cell: object, stateKey: unknown): void {
    const key = indexKeyOf(stateKey);
    const old = this.#reads[this.#readCount];
    const isRepeated = old?.cell === cell && old.key === key;
    if (isRepeated && !old.isWritten) return void (this.#readCount += 1);
    if (isRepeated) this.#all.remove(old, this);
    else this.#truncate(this.#readCount);
    const readers = this.#all.add(cell, key, this);
    if (readers !== undefined) this.#reads[this.#readCount++] = readers;
  }

  notify(): void {
    if (this.#isNotified) return;
    this.#isNotified = true;
    this.#onChange();
  }

  clear(): void {
    this.#truncate(0);
  }

  #truncate(count: number): void {
    while (this.#reads.length > count) this.#all.remove(this.#reads.pop() as Readers, this);
    this.#readCount = count;
  }
}
