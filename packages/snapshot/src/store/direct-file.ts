/**
 * Writes the whole blocks of what it is given past the page cache, and the ends through it. Nobody
 * is likely to read a save soon, and a large one would push out what others do read.
 */
import type { FileHandle } from 'node:fs/promises';
import { allocateAlignedBytes, directBlockBytes } from '@rsl/storage/direct-io';

/** Of one write: a log on the same medium waits behind no more. */
export const directBytesMax = 256 * 1024;
/** Fewer are not worth two more calls. */
const directBytesMin = 64 * 1024;

export type WritableHandle = Pick<FileHandle, 'close'> & {
  write(bytes: Uint8Array, at: number, length: number, position: number): Promise<Written>;
};

interface Written {
  readonly bytesWritten: number;
}

/** One file, opened twice. One write at a time, which may be short. */
export class DirectFile implements WritableHandle {
  readonly #cached: WritableHandle;
  readonly #direct: WritableHandle;
  #memory: Uint8Array | undefined;
  #isRefused = false;

  constructor(cached: WritableHandle, direct: WritableHandle) {
    this.#cached = cached;
    this.#direct = direct;
  }

  async write(bytes: Uint8Array, at: number, length: number, position: number): Promise<Written> {
    if (this.#isRefused || length < directBytesMin) {
      return this.#cached.write(bytes, at, length, position);
    }
    const into = position % directBlockBytes;
    if (into > 0) return this.#cached.write(bytes, at, directBlockBytes - into, position);
    const whole = Math.min(directBytesMax, length - (length % directBlockBytes));
    this.#memory ??= allocateAlignedBytes(directBytesMax);
    this.#memory.set(bytes.subarray(at, at + whole));
    try {
      return await this.#direct.write(this.#memory, 0, whole, position);
    } catch (error) {
      // A medium with larger blocks.
      if ((error as NodeJS.ErrnoException).code !== 'EINVAL') throw error;
      this.#isRefused = true;
      return this.#cached.write(bytes, at, length, position);
    }
  }

  async close(): Promise<void> {
    try {
      await this.#direct.close();
    } finally {
      await this.#cached.close();
    }
  }
}
