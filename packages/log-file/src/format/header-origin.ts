/** The segment header fields that identify the physical file, used to detect copies. */
import { crc32 } from 'node:zlib';
// The writer thread loads this file, and the index of @rsl/storage would pull in all of @rsl/core.
import { type ByteView, byteViewOf } from '@rsl/storage/byte-view';
import type { FileOrigin } from '@rsl/storage/file-origin';

/** Byte offsets in the segment header. */
const deviceAt = 56;
const inodeAt = 64;
const birthAt = 72;

export function writeOrigin({ view }: ByteView, { device, inode, birthNs }: FileOrigin): void {
  view.setBigUint64(deviceAt, device, true);
  view.setBigUint64(inodeAt, inode, true);
  view.setBigUint64(birthAt, birthNs, true);
}

/** Returns a copy of a segment header with `origin` set and the checksum updated. */
export function headerWithOrigin(block: Uint8Array, origin: FileOrigin): Uint8Array {
  const memory = byteViewOf(Uint8Array.from(block));
  writeOrigin(memory, origin);
  memory.view.setUint32(4, crc32(memory.bytes.subarray(8)), true);
  return memory.bytes;
}

export const readOrigin = ({ view }: ByteView): FileOrigin => ({
  device: view.getBigUint64(deviceAt, true),
  inode: view.getBigUint64(inodeAt, true),
  birthNs: view.getBigUint64(birthAt, true),
});
