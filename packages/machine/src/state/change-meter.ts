/**
 * Bounds the heap that a transaction holds until it commits: its undo, and the views and originals
 * of what it changes. Every replica runs the same transaction, so one that outgrew the heap would
 * stop the whole group. Reads are not counted, because the checksum lets them differ.
 */
import { UnsupportedValueError } from './view.ts';

/** Estimates of V8's objects. They decide which commands execute, so all versions must agree. */
export const changeBytes = {
  /** An undo step, and the view of the changed object. */
  write: 512,
  /** The view of a new object. Its original takes as much again. */
  object: 256,
  /** An element or a property in a copy of a collection. */
  item: 8,
} as const;

const limitBytesMin = 32 * 1024 * 1024;

export class ChangeMeter {
  #memoryBytesMax = 0;
  #freeBytes = Infinity;
  /** What the views of the slot's calls may keep alive. It does not decide any call's outcome. */
  retainedBytes = 0;

  begin(memoryBytesMax: number): void {
    this.#memoryBytesMax = memoryBytesMax;
    this.#freeBytes = Math.max(limitBytesMin, memoryBytesMax);
  }

  /** Throws RSL_UNSUPPORTED_VALUE beyond the limit, and from then on, in case it is caught. */
  add(bytes: number): void {
    this.retainedBytes += bytes;
    if ((this.#freeBytes -= bytes) < 0) throw this.#error();
  }

  #error(): Error {
    const count = Math.floor(Math.max(limitBytesMin, this.#memoryBytesMax) / changeBytes.write);
    return new UnsupportedValueError(
      `the transaction takes more memory than ${count} writes or new objects, the limit for ` +
        `memoryBytesMax = ${this.#memoryBytesMax}, so it was undone; spread the changes over ` +
        'several commands, or give every member a larger heap',
    );
  }
}
