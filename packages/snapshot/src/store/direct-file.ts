/**
 * Writes a snapshot file with direct I/O, except for the unaligned start and end of each write. A
 * new snapshot is unlikely to be read soon, and caching a large one would evict more useful pages.
 */
import type { FileHandle } from 'node:fs/promises';
import { allocateAlignedBytes, directBlockBytes } from '@rsl/storage/direct-io';

/** The largest direct write. It limits how long a write can delay a Paxos log on the same disk. */
export const directWriteBytesMax = 256 * 1024;
/**
 * Smaller writes go through the page cache. For them, direct I/O is not worth the two extra system
 * calls that write the unaligned start and end.
 */
const directBytesMin = 64 * 1024;

export type WritableHandle = Pick<FileHandle, 'close'> & {
  write(bytes: Uint8Array, offset: number, length: number, position: number): Promise<WriteResult>;
};

interface WriteResult {
  readonly bytesWritten: number;
}

/**
 * Wraps a buffered handle and a direct I/O handle to the same file. A write may be partial, and
 * writes must not be concurrent.
 */
export class DirectFile implements WritableHandle {
  readonly #buffered: WritableHandle;
  readonly #direct: WritableHandle;
  #alignedBuffer: Uint8Array | undefined;
  #isDirectUnsupported = false;

  constructor(buffered: WritableHandle, direct: WritableHandle) {
    this.#buffered = buffered;
    this.#direct = direct;
  }

  async write(
    bytes: Uint8Array,
    offset: number,
    length: number,
    position: number,
  ): Promise<WriteResult> {
    if (this.#isDirectUnsupported || length < directBytesMin) {
      return this.#buffered.write(bytes, offset, length, position);
    }
    const misalignment = position % directBlockBytes;
    if (misalignment > 0)
      return this.#buffered.write(bytes, offset, directBlockBytes - misalignment, position);
    const alignedBytes = Math.min(directWriteBytesMax, length - (length % directBlockBytes));
    this.#alignedBuffer ??= allocateAlignedBytes(directWriteBytesMax);
    this.#alignedBuffer.set(bytes.subarray(offset, offset + alignedBytes));
    try {
      return await this.#direct.write(this.#alignedBuffer, 0, alignedBytes, position);
    } catch (error) {
      // EINVAL means that the disk needs a larger alignment, so fall back to buffered writes.
      if ((error as NodeJS.ErrnoException).code !== 'EINVAL') throw error;
      this.#isDirectUnsupported = true;
      return this.#buffered.write(bytes, offset, length, position);
    }
  }

  async close(): Promise<void> {
    try {
      await this.#direct.close();
    } finally {
      await this.#buffered.close();
    }
  }
}
