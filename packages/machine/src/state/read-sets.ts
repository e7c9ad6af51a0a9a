/** Records what each watched query has read, and tells its watch when any of that is written. */
import { indexKeyOf } from '@rsl/bytes';
import { runNotingClocks } from '../guards/determinism.ts';
import { tags } from '../values/tokens.ts';
import { Cell } from './cell.ts';
import { type IndexEntry, type Reader, ReaderIndex } from './reader-index.ts';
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

/**
 * Which writes make a read set stale. A query starts as `exact`, and moves down this list as it
 * runs, so that the size of its set is bounded.
 *
 * - `exact`: a write to a key that the query has read.
 * - `root-fields`: it has made over `readsMax` reads, so any write under a top-level field that it
 *   has read.
 * - `whole-state`: it has read over `readsMax` top-level fields, so any write.
 * - `polled`: none; see `ReadSet.isPolled`.
 */
type Precision = 'exact' | 'root-fields' | 'whole-state' | 'polled';

const readsMax = 64;
const bytesPerRead = 512;
/** A stand-in for a cell, whose key `field` is written whenever anything under that field is. */
const underRoot = {};

export class ReadSets implements ChangeFeed {
  /** False for a state on disk, whose reads and writes the library cannot see. */
  readonly isTracked: boolean;
  readonly index = new ReaderIndex();
  /** The set of the query that is running, if it is watched. */
  recording: TrackedReadSet | undefined;

  constructor({ isTracked }: { readonly isTracked: boolean }) {
    this.isTracked = isTracked;
  }

  createReadSet(onChange: () => void): ReadSet {
    return new TrackedReadSet(this, onChange);
  }

  notifyChanged(): Iterable<undefined> {
    return this.index.notifyReaders();
  }

  onWrite(view: View, key: unknown): void {
    const { index } = this;
    if (index.isEmpty) return;
    index.onWrite(view.cell, key);
    if (index.has(underRoot)) index.onWrite(underRoot, rootFieldOf(view, key));
  }

  onReplaced(): void {
    this.index.onWriteToAll();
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

class TrackedReadSet implements ReadSet, Reader {
  readonly #all: ReadSets;
  readonly #onChange: () => void;
  /** A query mostly repeats its reads, so `record` keeps those that match, without allocating. */
  readonly #reads: IndexEntry[] = [];
  /** How many of `#reads` the latest query has made. Any others are left from the one before. */
  #readCount = 0;
  #precision: Precision = 'exact';
  /** The top-level fields that the running query has read. Undefined unless it is running. */
  #rootFields: Set<unknown> | undefined;
  #isNotified = false;
  bytes = 0;

  constructor(all: ReadSets, onChange: () => void) {
    this.#all = all;
    this.#onChange = onChange;
  }

  get isPolled(): boolean {
    return this.#precision === 'polled';
  }

  get isStale(): boolean {
    return this.#reads.some(({ isWritten }) => isWritten);
  }

  record<T>(query: () => T): T {
    const all = this.#all;
    this.#readCount = 0;
    this.#isNotified = false;
    this.#precision = all.isTracked ? 'exact' : 'polled';
    if (!all.isTracked) return query();
    this.#rootFields = new Set();
    all.recording = this;
    try {
      return runNotingClocks(query, () => (this.#precision = 'polled'));
    } finally {
      all.recording = undefined;
      this.#endRecording();
    }
  }

  /** Drops the reads that are left from the previous query, or replaces all with coarser ones. */
  #endRecording(): void {
    this.#truncate(this.#precision === 'exact' ? this.#readCount : 0);
    if (this.#precision === 'whole-state') this.#add(underRoot, allKeys);
    else if (this.#precision === 'root-fields')
      for (const field of this.#rootFields ?? []) this.#add(underRoot, field);
    this.#rootFields = undefined;
    this.bytes = 0;
    for (const { key } of this.#reads)
      this.bytes += bytesPerRead + (typeof key === 'string' ? 2 * key.length : 0);
  }

  onRead({ cell, parent }: View, key: unknown): void {
    if (this.#precision === 'polled' || this.#precision === 'whole-state') return;
    // An object from outside the state, such as an argument, can never become one of its keys.
    if (typeof key === 'object' && key !== null && !(key instanceof Cell)) return;
    const rootFields = this.#rootFields as Set<unknown>;
    if (parent === undefined) rootFields.add(key);
    if (rootFields.size > readsMax) this.#precision = 'whole-state';
    else if (this.#readCount >= readsMax) this.#precision = 'root-fields';
    else this.#add(cell, key);
  }

  #add(cell: object, stateKey: unknown): void {
    const { index } = this.#all;
    const key = indexKeyOf(stateKey);
    const previous = this.#reads[this.#readCount];
    const isRepeated = previous?.cell === cell && previous.key === key;
    if (isRepeated && !previous.isWritten) {
      this.#readCount += 1;
      return;
    }
    // A repeated read of a written key needs a new entry. Any other read ends the common prefix.
    if (isRepeated) index.remove(previous, this);
    else this.#truncate(this.#readCount);
    const entry = index.add(cell, key, this);
    if (entry === undefined) return;
    this.#reads[this.#readCount] = entry;
    this.#readCount += 1;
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
    while (this.#reads.length > count)
      this.#all.index.remove(this.#reads.pop() as IndexEntry, this);
    this.#readCount = count;
  }
}
