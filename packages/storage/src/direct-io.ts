/**
 * Helpers for bypassing the page cache with `O_DIRECT`. Writes must still be synced. File
 * offsets, lengths and buffer addresses must be multiples of the disk's block size.
 */
import fs from 'node:fs';
import { directFlag } from '@rsl/platform';

/** This block size suits nearly every disk. If a disk needs larger blocks, I/O fails (EINVAL). */
export const directBlockBytes = 4_096;

type GrowableBufferConstructor = new (
  bytes: number,
  options: { maxByteLength: number },
) => SharedArrayBuffer;

/**
 * Allocates a zeroed, page-aligned buffer. The buffer never grows, but is declared growable because
 * V8 page-aligns growable buffers. Give its typed arrays an explicit length; otherwise they track
 * the buffer's length, which is slower.
 */
export const allocateAlignedBuffer = (bytes: number): SharedArrayBuffer =>
  new (SharedArrayBuffer as GrowableBufferConstructor)(bytes, { maxByteLength: bytes });

/** Allocates a zeroed, page-aligned byte array. */
export const allocateAlignedBytes = (bytes: number): Uint8Array =>
  new Uint8Array(allocateAlignedBuffer(bytes), 0, bytes);

/**
 * Tests whether `file` supports direct I/O, by trying to read its second block. The file must be at
 * least two blocks long. Returns false on any error.
 */
export function supportsDirectIo(file: string): boolean {
  if (directFlag() === 0) return false;
  try {
    const fd = fs.openSync(file, fs.constants.O_RDONLY | directFlag());
    try {
      const block = allocateAlignedBytes(directBlockBytes);
      return fs.readSync(fd, block, 0, block.length, directBlockBytes) === block.length;
    } finally {
      fs.closeSync(fd);
    }
  } catch {
    return false;
  }
}
