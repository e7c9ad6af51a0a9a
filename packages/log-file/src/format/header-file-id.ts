/**
 * Each log file's header records the file's device, inode and birth time. If these do not match the
 * actual file, the log was copied.
 */
import { crc32 } from 'node:zlib';
// Import subpaths, because '@rsl/storage' itself would load @rsl/core into the log's writer thread.
import { type ByteView, byteViewOf } from '@rsl/storage/byte-view';
import type { FileId } from '@rsl/storage/file-id';

/** Byte offsets in the segment header. */
const deviceAt = 56;
const inodeAt = 64;
const birthAt = 72;

export function writeFileId({ view }: ByteView, { device, inode, birthNs }: FileId): void {
  view.setBigUint64(deviceAt, device, true);
  view.setBigUint64(inodeAt, inode, true);
  view.setBigUint64(birthAt, birthNs, true);
}

/** Returns a copy of a segment header with the file ID set and the checksum updated. */
export function headerWithFileId(block: Uint8Array, fileId: FileId): Uint8Array {
  const memory = byteViewOf(Uint8Array.from(block));
  writeFileId(memory, fileId);
  // The checksum is at offset 4, and covers everything after it.
  memory.view.setUint32(4, crc32(memory.bytes.subarray(8)), true);
  return memory.bytes;
}

export const readFileId = ({ view }: ByteView): FileId => ({
  device: view.getBigUint64(deviceAt, true),
  inode: view.getBigUint64(inodeAt, true),
  birthNs: view.getBigUint64(birthAt, true),
});
