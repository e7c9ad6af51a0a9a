/**
 * Bounds the heap that the tracker holds for one call: the views of what it reads, and the undo and
 * the originals of what it changes. Every replica runs the same transaction, so one that outgrew
 * the heap would stop the whole group. A transaction's charges depend only on its handler and the
 * data, so all replicas undo the same ones.
 */
import type { Contents } from '../values/contents.ts';
import { tags } from '../values/tokens.ts';
import { UnsupportedValueError } from './view.ts';

/** Estimates of V8's objects. They decide which commands execute, so all versions must agree. */
export const costBytes = {
  /** The view of a plain object that is reached. */
  object: 144,
  /** The view of an array, a date or a binary value. */
  other: 256,
  /** The view of a map or a set. */
  collection: 448,
  /** The draft of a new object, with its cell and its original. */
  newObject: 448,
  /** The steps that undo and complete a write. */
  write: 256,
  /** An element, a key or a value in a copy of an object. */
  item: 8,
  /** A key or a value in a hash table, which may be mostly empty. */
  hashedItem: 40,
} as const;

export function costOfView(tag: number): number {
  if (tag >= tags.object) return costBytes.object;
  return tag > tags.array ? costBytes.collection : costBytes.other;
}

/** V8 may keep an object with more keys and values than this in a hash table. */
const unhashedItemsMax = 64;

/** A new object and its original each hold the items. */
export function costOfItems({ items: { length }, tag }: Contents): number {
  const isHashed = tag >= tags.object ? length > unhashedItemsMax : tag !== tags.array;
  return length * (costBytes.item + (isHashed ? costBytes.hashedItem : costBytes.item));
}

const limitBytesMin = 32 * 1024 * 1024;

export class CallMeter {
  #mode: 'read' | 'write' = 'write';
  #memoryBytesMax = 0;
  freeBytes = Infinity;

  begin(mode: 'read' | 'write', memoryBytesMax: number): void {
    this.#mode = mode;
    this.#memoryBytesMax = memoryBytesMax;
    this.freeBytes = Math.max(limitBytesMin, memoryBytesMax);
  }

  /** Throws RSL_UNSUPPORTED_VALUE beyond the limit. */
  add(bytes: number): void {
    this.freeBytes -= bytes;
    this.check();
  }

  /** Throws that error if `bytes` would exceed the limit, but does not count them. */
  checkRoomFor(bytes: number): void {
    if (bytes > this.freeBytes) throw this.#error();
  }

  /** Throws that error again, in case a handler or an encoder has caught it. */
  check(): void {
    if (this.freeBytes < 0) throw this.#error();
  }

  #error(): Error {
    const count = Math.floor(Math.max(limitBytesMin, this.#memoryBytesMax) / costBytes.object);
    return new UnsupportedValueError(
      this.#mode === 'read'
        ? `the query takes more memory than reading ${count} objects, the limit for this ` +
            "node's heap; read them in pages, or give the node a larger heap"
        : `the transaction takes more memory than ${count} reads of objects, the limit ` +
            `for memoryBytesMax = ${this.#memoryBytesMax}; spread the work over ` +
            'several commands, or give every member a larger heap',
    );
  }
}
