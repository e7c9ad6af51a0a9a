/**
 * Records what each watched query has read, and tells its watch when any of that has changed.
 *
 * A read set is a sorted list of IDs (see read-ids.ts). After an evaluation, only the IDs that
 * differ from the previous list enter or leave the index of readers.
 */
import { countRealUses } from '../guards/determinism.ts';
import { Cell } from './cell.ts';
import {
  anyFieldId,
  idOf,
  idOfRootField,
  replacementId,
  rootFieldIdOf,
  unknownFieldId,
} from './read-ids.ts';
import { bytesPerRead, ReaderIndex, type ReadId } from './reader-index.ts';
import { allKeys, type View } from './view.ts';

/** The parts of the state that one watched query has read. For `@rsl/client`. */
export interface ReadSet {
  /** Runs `query`, and notes what it reads. Call `commit` or `clear` before a slot executes. */
  record<T>(query: () => T): T;
  /** Replaces the set with the recorded reads, or with coarse ones if they exceed `bytesMax`. */
  commit(bytesMax: number): void;
  /**
   * True if the state is on disk, or the query has read a clock or a random source. Any slot may
   * then change its result, and `onChange` is not called.
   */
  readonly isPolled: boolean;
  /**
   * True if the query has read too much for a precise set. Any write under the top-level fields
   * that it has used then makes the set stale.
   */
  readonly isCoarse: boolean;
  /** True if something in the set has changed since `commit`. */
  readonly isStale: boolean;
  /** The memory that the set takes, which is mostly outside the JavaScript heap. */
  readonly bytes: number;
  /** Empties the set, which ends the notifications. */
  clear(): void;
}

/** Says which watched results the executed slots may have changed. For `@rsl/client`. */
export interface ChangeFeed {
  /** `onChange` is called by `notifyChanged`, at most once after each `commit`. */
  createReadSet(onChange: () => void): ReadSet;
  /**
   * Calls `onChange` of each stale set, in short steps. A write itself visits no set,
   * so the time of a slot does not depend on the number of watchers.
   */
  notifyChanged(): Iterable<undefined>;
}

/** A set with more reads is always coarse. */
export const readsMax = 16_384;
/** A set with this many reads is never coarse, and a coarse one has no more. */
const readsMin = 64;
const noIds = new Float64Array(0);

/** The numbers of cells and readers wrap around, so that they stay small positive integers. */
const nextNumberOf = (number: number): number => (number % (2 ** 30 - 1)) + 1;

/** What one evaluation of a query has read. */
interface Recorded {
  /** Sorted and distinct. Undefined if there are more than `readsMax`. */
  readonly ids: Float64Array | undefined;
  /** The keys that were read on the root. There are more than `readsMin` if some are missing. */
  readonly rootKeys: ReadonlySet<unknown>;
}

/** Collects the reads of the running query. It changes no set, so it may be interrupted. */
class Recorder {
  /** Has room for repeated reads, which are removed when it is full. */
  readonly #ids = new Float64Array(2 * readsMax);
  #count = 0;
  #hasTooMany = false;
  #rootKeys = new Set<unknown>();
  #lastCellNumber = 0;

  /** False once the query has read so much that only its reads of the root matter. */
  get isPrecise(): boolean {
    return !this.#hasTooMany;
  }

  start(): void {
    this.#ids[0] = replacementId;
    this.#count = 1;
    this.#hasTooMany = false;
    this.#rootKeys = new Set();
  }

  onRead({ cell, parent }: View, key: unknown): void {
    if (parent === undefined && this.#rootKeys.size <= readsMin) this.#rootKeys.add(key);
    if (this.#hasTooMany) return;
    if (key instanceof Cell) this.#numberOf(key);
    this.#ids[this.#count] = idOf(this.#numberOf(cell), key);
    this.#count += 1;
    if (this.#count === this.#ids.length) this.#removeRepeats();
  }

  #numberOf(cell: Cell): number {
    return (cell.number ||= this.#lastCellNumber = nextNumberOf(this.#lastCellNumber));
  }

  #removeRepeats(): void {
    const ids = this.#ids.subarray(0, this.#count).sort();
    let count = 1;
    for (let i = 1; i < ids.length; i += 1)
      if (ids[i] !== ids[count - 1]) ids[count++] = ids[i] as ReadId;
    this.#count = count;
    this.#hasTooMany = count > readsMax;
  }

  end(): Recorded {
    if (!this.#hasTooMany) this.#removeRepeats();
    const ids = this.#hasTooMany ? undefined : this.#ids.slice(0, this.#count);
    return { ids, rootKeys: this.#rootKeys };
  }
}

export class ReadSets implements ChangeFeed {
  /** False for a state on disk, whose reads and writes the library cannot see. */
  readonly isTracked: boolean;
  readonly index = new ReaderIndex();
  /** The sets that are not empty, by the number under which they are in the index. */
  readonly readers = new Map<number, TrackedReadSet>();
  /** The stale sets whose watches have not been notified. */
  readonly unnotified = new Set<TrackedReadSet>();
  /** Defined while a watched query runs. */
  recording: Recorder | undefined;
  #recorder: Recorder | undefined;
  #lastReader = 0;

  constructor({ isTracked }: { readonly isTracked: boolean }) {
    this.isTracked = isTracked;
  }

  createReadSet(onChange: () => void): ReadSet {
    return new TrackedReadSet(this, onChange);
  }

  startRecording(): Recorder {
    const recorder = (this.recording = this.#recorder ??= new Recorder());
    recorder.start();
    return recorder;
  }

  stopRecording(): void {
    this.recording = undefined;
  }

  /** See `ViewOwner.onChange`. */
  onChange(view: View, key: unknown): void {
    const { index } = this;
    if (index.isEmpty) return;
    const { number } = view.cell;
    if (number !== 0) {
      index.onWrite(idOf(number, key));
      index.onWrite(idOf(number, allKeys));
    }
    if (!index.has(unknownFieldId)) return;
    index.onWrite(rootFieldIdOf(view, key));
    index.onWrite(anyFieldId);
  }

  onReplaced(): void {
    if (!this.index.isEmpty) this.index.onWrite(replacementId);
  }

  /** Marks the sets that the writes so far have made stale. */
  markStale(): void {
    this.index.takeReadersOfWritten(this.#markReaderStale);
  }

  readonly #markReaderStale = (reader: number): void => {
    const set = this.readers.get(reader) as TrackedReadSet;
    if (!set.isMarkedStale) this.unnotified.add(set);
    set.isMarkedStale = true;
  };

  /** Returns the number of `set` in the index. */
  addReader(set: TrackedReadSet): number {
    do this.#lastReader = nextNumberOf(this.#lastReader);
    while (this.readers.has(this.#lastReader));
    this.readers.set(this.#lastReader, set);
    return this.#lastReader;
  }

  *notifyChanged(): Iterable<undefined> {
    this.markStale();
    for (const set of this.unnotified) {
      this.unnotified.delete(set);
      set.onChange();
      yield;
      this.markStale();
    }
  }
}

class TrackedReadSet implements ReadSet {
  readonly onChange: () => void;
  isPolled = false;
  isCoarse = false;
  /** Lacks the writes since the last `ReadSets.markStale`. */
  isMarkedStale = false;
  readonly #all: ReadSets;
  #ids: Float64Array = noIds;
  /** The set's number in the index, or 0 while it is empty. */
  #reader = 0;
  /** Awaits its `commit`. Undefined if the query is polled, or has thrown. */
  #recorded: Recorded | undefined;

  constructor(all: ReadSets, onChange: () => void) {
    this.#all = all;
    this.onChange = onChange;
  }

  get isStale(): boolean {
    this.#all.markStale();
    return this.isMarkedStale;
  }

  get bytes(): number {
    return this.#ids.length * bytesPerRead;
  }

  record<T>(query: () => T): T {
    const all = this.#all;
    this.#recorded = undefined;
    if (!all.isTracked) return query();
    const realUses = countRealUses();
    const recorder = all.startRecording();
    try {
      const result = query();
      if (countRealUses() === realUses) this.#recorded = recorder.end();
      return result;
    } finally {
      all.stopRecording();
    }
  }

  commit(bytesMax: number): void {
    const recorded = this.#recorded;
    const countMax = Math.max(readsMin, bytesMax / bytesPerRead);
    this.isPolled = recorded === undefined;
    this.isCoarse = recorded !== undefined && !((recorded.ids?.length ?? NaN) <= countMax);
    if (recorded === undefined) this.#replace(noIds);
    else this.#replace(this.isCoarse ? coarseIdsOf(recorded) : (recorded.ids as Float64Array));
  }

  clear(): void {
    this.#replace(noIds);
  }

  #replace(ids: Float64Array): void {
    const { index, readers, unnotified } = this.#all;
    const old = this.#ids;
    this.#all.markStale(); // Earlier writes must not make the new set stale.
    if (ids.length > 0) this.#reader ||= this.#all.addReader(this);
    for (let i = 0, j = 0; i < old.length || j < ids.length;) {
      const oldId = i < old.length ? (old[i] as ReadId) : Infinity;
      const id = j < ids.length ? (ids[j] as ReadId) : Infinity;
      if (oldId < id) index.remove(oldId, this.#reader);
      else if (id < oldId) index.add(id, this.#reader);
      if (oldId <= id) i += 1;
      if (id <= oldId) j += 1;
    }
    this.#ids = ids;
    this.#recorded = undefined;
    this.isMarkedStale = false;
    unnotified.delete(this);
    if (ids.length === 0 && readers.delete(this.#reader)) this.#reader = 0;
  }
}

function coarseIdsOf({ rootKeys }: Recorded): Float64Array {
  const fieldIds = rootKeys.size > readsMin ? [anyFieldId] : Array.from(rootKeys, idOfRootField);
  return Float64Array.from(new Set([replacementId, unknownFieldId, ...fieldIds])).sort();
}
