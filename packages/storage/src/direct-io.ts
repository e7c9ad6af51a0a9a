/**
 * Writing past the page cache (`O_DIRECT`). It makes nothing durable: that still takes a sync.
 * Positions, lengths and the address of the memory have to be multiples of the medium's block.
 */
import fs from 'node:fs';

/** Enough for nearly every medium; any other one refuses with EINVAL. */
export const directBlockBytes = 4_096;

/** For `open`; 0 on systems that have none. */
export const directFlag: number = (fs.constants as { O_DIRECT?: number }).O_DIRECT ?? 0;

type Growable = new (bytes: number, options: { maxByteLength: number }) => SharedArrayBuffer;

/**
 * So many zeros that begin at a page. JavaScript tells no addresses; but what may grow must never
 * move, so V8 maps pages for it. Give every view of it a length: one without is slower.
 */
export const allocateAlignedBuffer = (bytes: number): SharedArrayBuffer =>
  new (SharedArrayBuffer as Growable)(bytes, { maxByteLength: bytes });

/** All of a new `allocateAlignedBuffer`. */
export const allocateAlignedBytes = (bytes: number): Uint8Array =>
  new Uint8Array(allocateAlignedBuffer(bytes), 0, bytes);

/**
 * Whether the medium of this file, which has two blocks at least, goes past the cache with blocks
 * of `directBlockBytes`. Changes nothing and never throws: what is wrong with the file is for
 * whoever uses it to find out.
 */
export function supportsDirectIo(file: string): boolean {
  if (directFlag === 0) return false;
  try {
    const fd = fs.openSync(file, fs.constants.O_RDONLY | directFlag);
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
