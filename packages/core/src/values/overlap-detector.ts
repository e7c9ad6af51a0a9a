/** Finds binary values that share memory. Decoding would silently give each a copy of its own. */
import { bytesOf } from './contents.ts';
import { ObjectMarks } from './object-marks.ts';

export class OverlapDetector {
  /** For each buffer, its index in `#used`. */
  readonly #indexes = new ObjectMarks();
  /** The only value seen so far on a buffer or, once there are several, a flag for each byte. */
  readonly #used: (object | { readonly flags: Uint8Array })[] = [];

  /** Returns false if `binary` overlaps a value that was added earlier. */
  add(binary: object): boolean {
    const { buffer, byteOffset: start, length } = bytesOf(binary);
    const index = this.#indexes.get(buffer);
    if (index === undefined) {
      this.#indexes.set(buffer, this.#used.push(binary) - 1);
      return true;
    }
    const flags = this.#flagsAt(index).subarray(start, start + length);
    if (flags.includes(1)) return false;
    flags.fill(1);
    return true;
  }

  #flagsAt(index: number): Uint8Array {
    const used = this.#used[index] as object;
    if ('flags' in used) return used.flags as Uint8Array;
    const { buffer, byteOffset, length } = bytesOf(used);
    const flags = new Uint8Array(buffer.byteLength).fill(1, byteOffset, byteOffset + length);
    this.#used[index] = { flags };
    return flags;
  }

  release(): void {
    this.#indexes.release();
  }
}
