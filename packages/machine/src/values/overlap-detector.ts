/** Finds binary values that share memory. Encoding and decoding would silently lose the sharing. */
import { ObjectMarks } from './object-marks.ts';

/** The location of a binary value. Unlike a typed array, it survives detaching the buffer. */
export interface MemoryRange {
  readonly buffer: object;
  readonly bufferBytes: number;
  readonly start: number;
  readonly length: number;
}

export class OverlapDetector {
  /** The first range added. It is usually the only one, and then `#indexes` is never created. */
  #first: MemoryRange | undefined;
  /** For each buffer, its index in `#used`. */
  #indexes: ObjectMarks | undefined;
  /** The used bytes of each buffer: a single range or, once there are several, a flag per byte. */
  readonly #used: (MemoryRange | Uint8Array)[] = [];

  /** Records `memory` as used. Returns false if it overlaps memory that was added earlier. */
  add(memory: MemoryRange): boolean {
    if (this.#first === undefined) {
      this.#first = memory;
      return true;
    }
    if (this.#indexes === undefined) {
      this.#indexes = new ObjectMarks();
      this.add(this.#first);
    }
    const { buffer, start, length } = memory;
    const index = this.#indexes.get(buffer);
    if (index === undefined) {
      this.#indexes.set(buffer, this.#used.length);
      this.#used.push(memory);
      return true;
    }
    // Compare the byte ranges, because Node allocates unrelated small Buffers from one ArrayBuffer.
    const flags = this.#flagsAt(index).subarray(start, start + length);
    if (flags.includes(1)) return false;
    flags.fill(1);
    return true;
  }

  #flagsAt(index: number): Uint8Array {
    const used = this.#used[index] as MemoryRange | Uint8Array;
    if (used instanceof Uint8Array) return used;
    const flags = new Uint8Array(used.bufferBytes).fill(1, used.start, used.start + used.length);
    this.#used[index] = flags;
    return flags;
  }

  /** Call this when the detector is no longer needed. */
  release(): void {
    this.#indexes?.release();
  }
}
