/**
 * Bounds the heap that the tracker holds for one call: the views of what it reads, and the undo and
 * the originals of what it changes. Every replica runs the same transaction, so one that outgrew
 * the heap would stop the whole group. A transaction's charges depend only on its handler and the
 * data, and not on which views exist already, so all replicas undo the same ones.
 */
import { UnsupportedValueError } from './view.ts';

/** Estimates of V8's objects. They decide which commands execute, so all versions must agree. */
export const costBytes = {
  /** The view of an object that is reached or created. An original takes as much again. */
  object: 256,
  /** The view of a map or a set that is reached. */
  collection: 512,
  /** The steps that undo and complete a write. */
  write: 256,
  /** An element or a property in a copy of a collection. */
  item: 8,
} as const;

const limitBytesMin = 32 * 1024 * 1024;

export class CallMeter {
  #mode: 'read' | 'write' = 'write';
  #memoryBytesMax = 0;
  freeBytes = Infinity;
  /** What the views of the slot's calls may keep alive. It does not decide any call's outcome. */
  retainedBytes = 0;

  begin(mode: 'read' | 'write', memoryBytesMax: number): void {
    this.#mode = mode;
    this.#memoryBytesMax = memoryBytesMax;
    this.freeBytes = Math.max(limitBytesMin, memoryBytesMax);
  }

  /** Throws RSL_UNSUPPORTED_VALUE beyond the limit. */
  add(bytes: number): void {
    this.retainedBytes += bytes;
    this.freeBytes -= bytes;
    this.check();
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
        : `the transaction takes more memory than ${count} reads of objects or writes, the limit ` +
            `for memoryBytesMax = ${this.#memoryBytesMax}; spread the work over ` +
            'several commands, or give every member a larger heap',
    );
  }
}
