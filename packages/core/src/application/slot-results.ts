/** Stores one slot's command results back to back in a reused buffer, not as separate objects. */
import { copyBytes, copyTo } from '@rsl/bytes';
import type { ResultChunk } from '../sessions/session-state.ts';

/** A buffer that has grown beyond this is released when the next slot starts. */
const reusedBytesMax = 1024 * 1024;
/**
 * Limits the size of a buffer from `copyChunk`, because a session that retains even one of the
 * results keeps the whole buffer alive.
 */
const chunkBytesMax = 16 * 1024;

export class SlotResults {
  #bytes = new Uint8Array(4_096);
  /** The result at `position` spans `offsets[position]` to `offsets[position + 1]` in `bytes`. */
  offsets = new Uint32Array(16);
  #usedBytes = 0;

  /** The buffer that holds the results. Valid until the next `reset`. */
  get bytes(): Uint8Array {
    return this.#bytes;
  }

  reset(count: number): void {
    this.#usedBytes = 0;
    if (this.#bytes.length > reusedBytesMax) this.#bytes = new Uint8Array(4_096);
    if (this.offsets.length <= count) this.offsets = new Uint32Array(2 * count);
  }

  /** Stores a copy of the result of the command at `position`. Call in ascending order. */
  put(position: number, result: Uint8Array): void {
    const start = this.#usedBytes;
    const end = start + result.length;
    if (end > this.#bytes.length) this.#grow(end);
    copyTo(this.#bytes, start, result);
    this.offsets[position] = start;
    this.offsets[position + 1] = end;
    this.#usedBytes = end;
  }

  start(position: number): number {
    return this.offsets[position] as number;
  }

  end(position: number): number {
    return this.offsets[position + 1] as number;
  }

  /** Returns a view, which is valid until the next `reset`. */
  at(position: number): Uint8Array {
    return this.#bytes.subarray(this.start(position), this.end(position));
  }

  /**
   * Copies up to `countMax` consecutive results into one buffer. They must all have been `put`.
   * Stops before exceeding `chunkBytesMax`, but always copies at least one result.
   */
  copyChunk(firstSequence: number, position: number, countMax: number): ResultChunk {
    const from = this.start(position);
    let count = 1;
    while (count < countMax && this.end(position + count) - from <= chunkBytesMax) count += 1;
    // A typed array is half the size, but takes longer to create.
    const ends = count < 64 ? new Array<number>(count) : new Uint32Array(count);
    for (let i = 0; i < count; i += 1) ends[i] = this.end(position + i) - from;
    const bytes = copyBytes(this.#bytes, from, this.end(position + count - 1));
    return { firstSequence, bytes, ends };
  }

  #grow(length: number): void {
    const grown = new Uint8Array(Math.max(length, 2 * this.#bytes.length));
    grown.set(this.#bytes.subarray(0, this.#usedBytes));
    this.#bytes = grown;
  }
}
