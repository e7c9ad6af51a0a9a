/**
 * Presents a state as it was when a save began. `ValueWriter` writes the state in steps, and
 * between those steps commands change the state in place.
 *
 * To *capture* an object is to take a shallow copy of it and of every object reachable from it. A
 * `SnapshotMap` is not copied: it opens a point-in-time view of its entries instead. Objects are
 * captured at two moments:
 * - Before the writer pauses, the unwritten items are captured. For a pause after `a` in
 *   `[[a, b], c]`, these are `b` and `c`.
 * - Before a `SnapshotMap` with an open view returns a value to a command handler, that value is
 *   captured.
 *
 * A handler can therefore reach only objects that are already written, captured or new. All other
 * objects are unchanged.
 *
 * The writer visits the objects in an order that depends only on the state. All replicas therefore
 * write the same bytes, whichever objects their handlers touched. An object that several entries
 * refer to is written only once.
 */
import type { Heap } from '@rsl/core';
import type { ClassTable } from './class-table.ts';
import { type Contents, readContents } from './contents.ts';
import type { ValueObserver } from './map-view.ts';
import { ObjectMarks } from './object-marks.ts';
import { tags } from './tokens.ts';
import type { ObjectSource } from './value-writer.ts';

/**
 * An integer *mark* records the status of an object:
 * - 0: stored after the save began.
 * - 1, 3, 5, …: captured, at index 0, 1, 2, … of `#captured`.
 * - 2, 4, 6, …: written, with serial number 0, 1, 2, …, by which the writer refers to it later.
 */
const newMark = 0;
const capturedMark = (index: number): number => 2 * index + 1;
const writtenMark = (number: number): number => 2 * number + 2;
const isCaptured = (mark: number): boolean => mark % 2 === 1;
const capturedIndexOf = (mark: number): number => (mark - 1) / 2;
const serialNumberOf = (mark: number): number => mark / 2 - 1;

/** The approximate size of a captured copy, which is several times that of a small object. */
const bytesOfCopy = ({ items }: Contents): number => 256 + 12 * items.length;
const bytesBetweenHeapChecks = 1024 * 1024;
/** The copies may always use this share of the heap. */
const copiesShare = 1 / 16;
/**
 * They may use more until this share of the heap is in use. The rest is for the marks of the
 * remaining objects. The usage includes garbage, but a replica collects that much earlier.
 */
const usedShareMax = 0.7;

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

function isNearlyExhausted(heap: Heap): boolean {
  // New copies are young objects, and will all survive.
  const { oldBytes, youngBytes } = heap.measure();
  return oldBytes + youngBytes > usedShareMax * heap.sizeBytes;
}

const neverStop = (): boolean => false;

export class PointInTimeSource implements ObjectSource, ValueObserver {
  readonly #classes: ClassTable;
  readonly #marks = new ObjectMarks();
  /** The copies that have not been written yet. `#freeIndexes` lists the gaps in this array. */
  readonly #captured: (Contents | undefined)[] = [];
  readonly #freeIndexes: number[] = [];
  /**
   * The first error in `onRead` or `onStored`, which is thrown later to fail the save. Throwing
   * it at once would fail the running command on this replica only.
   */
  #failure: { readonly error: unknown } | undefined;

  /** True once `beforePause` has left objects uncaptured. The save must then not pause again. */
  isOutOfHeap = false;
  readonly #heap: Heap | undefined;
  /** The size of `#captured`, now and when the heap was last measured. */
  #copiedBytes = 0;
  #copiedBytesAtHeapCheck = 0;

  constructor(classes: ClassTable, heap?: Heap) {
    this.#classes = classes;
    this.#heap = heap;
  }

  onRead(value: unknown): void {
    this.#captureIfUnmarked(value, neverStop);
  }

  /** Captures an unwritten item, unless the heap has no room for the copies. */
  beforePause(item: unknown): void {
    if (!this.#checkHeap()) this.#captureIfUnmarked(item, this.#checkHeap);
  }

  /** Updates `isOutOfHeap` now and then, and returns it. */
  readonly #checkHeap = (): boolean => {
    const heap = this.#heap;
    const bytes = this.#copiedBytes;
    if (heap !== undefined && bytes >= this.#copiedBytesAtHeapCheck + bytesBetweenHeapChecks) {
      this.#copiedBytesAtHeapCheck = bytes;
      this.isOutOfHeap ||= bytes > copiesShare * heap.sizeBytes && isNearlyExhausted(heap);
    }
    return this.isOutOfHeap;
  };

  #addCopiedBytes(bytes: number): void {
    const heap = this.#heap;
    this.#copiedBytes += bytes;
    if (heap !== undefined) heap.saveBytes = (heap.saveBytes ?? 0) + bytes;
  }

  #captureIfUnmarked(value: unknown, shouldStop: () => boolean): void {
    try {
      if (isObject(value) && this.#marks.get(value) === undefined) this.#capture(value, shouldStop);
    } catch (error) {
      this.#failure ??= { error };
    }
  }

  /** Marks `value` as new, which saves the cost of capturing it later. */
  onStored(value: unknown): void {
    try {
      if (isObject(value) && this.#marks.get(value) === undefined) this.#marks.set(value, newMark);
    } catch (error) {
      this.#failure ??= { error };
    }
  }

  /** Returns the serial number of `object`, or undefined if it is not written yet. */
  numberOf(object: object): number | undefined {
    const mark = this.#marks.get(object) ?? newMark;
    return mark === newMark || isCaptured(mark) ? undefined : serialNumberOf(mark);
  }

  /** Marks `object` as written, and returns its contents as of the save's start. */
  registerAndRead(object: object, number: number): Contents {
    if (this.#failure !== undefined) throw this.#failure.error;
    const mark = this.#marks.get(object) ?? newMark;
    this.#marks.set(object, writtenMark(number));
    // The object was not captured, so read it now.
    if (mark === newMark) return readContents(object, this.#classes, this);
    const index = capturedIndexOf(mark);
    const contents = this.#captured[index] as Contents;
    this.#captured[index] = undefined;
    this.#freeIndexes.push(index);
    this.#addCopiedBytes(-bytesOfCopy(contents));
    return contents;
  }

  #capture(root: object, shouldStop: () => boolean): void {
    const unvisited = [this.#copy(root)];
    for (let next = unvisited.pop(); next !== undefined; next = unvisited.pop()) {
      // Skip binary data, and objects whose contents could not be read.
      if (next.tag === tags.binary || next.problem !== undefined) continue;
      for (const item of next.items) {
        if (!isObject(item) || this.#marks.get(item) !== undefined) continue;
        if (shouldStop()) return;
        unvisited.push(this.#copy(item));
      }
    }
  }

  #copy(object: object): Contents {
    const contents = readContents(object, this.#classes, this);
    const index = this.#freeIndexes.pop() ?? this.#captured.length;
    this.#captured[index] = contents;
    this.#addCopiedBytes(bytesOfCopy(contents));
    this.#marks.set(object, capturedMark(index));
    return contents;
  }

  /** Closes the captured map views. Until then, the maps keep calling `onRead` and `onStored`. */
  close(): void {
    for (const contents of this.#captured) contents?.view?.close();
    this.#marks.release();
    this.#addCopiedBytes(-this.#copiedBytes);
  }
}
