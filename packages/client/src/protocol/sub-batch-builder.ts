/** Collects command or query results, and encodes them as a sub-batch (a list of byte strings). */
import { copyTo } from '@rsl/bytes';
import { SubBatchWriter } from '@rsl/core/internal';
import type { SessionKey } from './client-messages.ts';

/** The size of the largest typed array that V8 allocates cheaply on its heap. */
const initialBytes = 64;

export class SubBatchBuilder {
  count = 0;
  usedBytes = 0;
  #endOffsets = new Uint32Array(initialBytes / Uint32Array.BYTES_PER_ELEMENT);
  #bytes = new Uint8Array(initialBytes);

  /** The results so far, back to back. */
  get bytes(): Uint8Array {
    return this.#bytes.subarray(0, this.usedBytes);
  }

  /** The size of the buffers, which grow by doubling. */
  get memoryBytes(): number {
    return this.#bytes.length + this.#endOffsets.byteLength;
  }

  add(bytes: Uint8Array, start: number, end: number): void {
    const offset = this.usedBytes;
    this.usedBytes += end - start;
    if (this.count === this.#endOffsets.length)
      this.#endOffsets = copyToLarger(this.#endOffsets, new Uint32Array(2 * this.count));
    if (this.usedBytes > this.#bytes.length) {
      this.#bytes = copyToLarger(this.#bytes, new Uint8Array(Math.max(this.usedBytes, 2 * offset)));
    }
    copyTo(this.#bytes, offset, bytes, start, end);
    this.#endOffsets[this.count] = this.usedBytes;
    this.count += 1;
  }

  /** Appends the results with indexes `[from, to)` to `target`. */
  copyInto(target: Pick<SubBatchBuilder, 'add'>, from: number, to: number): void {
    let start = from === 0 ? 0 : (this.#endOffsets[from - 1] as number);
    for (let i = from; i < to; i += 1) {
      const end = this.#endOffsets[i] as number;
      target.add(this.#bytes, start, end);
      start = end;
    }
  }

  /** For command results, pass their session and the number of the first command. */
  encode(key?: SessionKey, firstSequence = 0): Uint8Array {
    const session = key && { slot: key.slot, offset: key.offset, firstSequence, acknowledged: 0 };
    const header = { origin: 0, runId: 0, firstSequence, session };
    const writer = new SubBatchWriter(header, this.count, this.usedBytes);
    this.copyInto(writer, 0, this.count);
    return writer.end();
  }
}

function copyToLarger<T extends Uint8Array | Uint32Array>(from: T, to: T): T {
  to.set(from);
  return to;
}
