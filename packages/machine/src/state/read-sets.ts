/** Records what each watched query has read, and tells its watch when any of that is written. */
import { runNotingClocks } from '../determinism.ts';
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
  /** The estimated memory of the set, which is bounded. */
  readonly bytes: number;
  /** Empties the set, which ends the notifications. */
  clear(): void;
}

/** Says which watched results the executed slots may have changed. For `@rsl/client`. */
export interface ChangeFeed {
  /**
   * `onChange` is called at most once after each `record`, in the middle of the slot or the load
   * that writes something in the set. It must not throw.
   */
  createReadSet(onChange: () => void): ReadSet;
}

/** A larger set is *coarsened*: it keeps only the fields of the root that the query has read. */
const readsMax = 64;
const bytesPerRead = 400;
/** Stands for a cell in the reads of a coarsened set. Its keys are the fields of the root. */
const underRoot = {};

type Read = readonly [cell: object, key: unknown];
type ReadersByKey = Map<unknown, Set<TrackedReadSet>>;

export class ReadSets implements ChangeFeed {
  readonly isTracked: boolean;
  readonly readers = new Map<object, ReadersByKey>();
  /** The set of the query that is running, if it is watched. */
  recording: TrackedReadSet | undefined;

  constructor({ isTracked }: { readonly isTracked: boolean }) {
    this.isTracked = isTracked;
  }

  createReadSet(onChange: () => void): ReadSet {
    return new TrackedReadSet(this, onChange);
  }

  onWrite({ cell, field, parent }: View, key: unknown): void {
    if (this.readers.size === 0) return;
    this.#notify(cell, key);
    this.#notify(underRoot, parent === undefined ? key : field);
  }

  onReplaced(): void {
    for (const cell of this.readers.keys()) this.#notify(cell, allKeys);
  }

  #notify(cell: object, key: unknown): void {
    const byKey = this.readers.get(cell);
    if (byKey === undefined) return;
    for (const sets of key === allKeys ? byKey.values() : [byKey.get(key), byKey.get(allKeys)])
      for (const set of sets ?? []) set.notify();
  }
}

class TrackedReadSet implements ReadSet {
  readonly #all: ReadSets;
  readonly #onChange: () => void;
  /** A query mostly repeats its reads, so `record` keeps those that match, without allocating. */
  readonly #reads: Read[] = [];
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
      this.bytes = this.#reads.length * bytesPerRead;
    }
  }

  onRead({ cell, parent }: View, key: unknown): void {
    if (parent === undefined && (this.#fields?.add(key).size ?? 0) > readsMax)
      this.#fields = undefined;
    this.isCoarsened ||= this.#readCount >= readsMax;
    if (!this.isCoarsened) this.#add(cell, key);
  }

  #add(cell: object, key: unknown): void {
    const old = this.#reads[this.#readCount];
    if (old?.[0] === cell && old[1] === key) return void (this.#readCount += 1);
    this.#truncate(this.#readCount);
    const { readers } = this.#all;
    let byKey = readers.get(cell);
    if (byKey === undefined) readers.set(cell, (byKey = new Map()));
    let sets = byKey.get(key);
    if (sets === undefined) byKey.set(key, (sets = new Set()));
    if (!sets.has(this)) this.#readCount = this.#reads.push([cell, key]);
    sets.add(this);
  }

  notify(): void {
    // Drop the reads at the second write, so that further writes need not visit this set.
    if (this.#isNotified) return this.clear();
    // If the stack overflows here, the write does not happen, and the set must stay as it is.
    this.#onChange();
    this.#isNotified = true;
  }

  clear(): void {
    this.#truncate(0);
  }

  #truncate(count: number): void {
    const { readers } = this.#all;
    while (this.#reads.length > count) {
      const [cell, key] = this.#reads.pop() as Read;
      const byKey = readers.get(cell) as ReadersByKey;
      const sets = byKey.get(key) as Set<TrackedReadSet>;
      sets.delete(this);
      if (sets.size === 0) byKey.delete(key);
      if (byKey.size === 0) readers.delete(cell);
    }
    this.#readCount = count;
  }
}
