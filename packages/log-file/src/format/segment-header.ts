/**
 * The little-endian header in the first block of a segment (one file of the log). The rest of the
 * file holds write groups, each of which contains the records of one atomic append.
 *
 *    0  u32      magic "RSLs"
 *    4  u32      checksum of bytes 8 … 4095
 *    8  u32      format version, 1
 *   12  u32      sequence: 1, 2, 3 …
 *   16  8 bytes  store ID
 *   24  u32      random salt
 *   28  u32      writeBytesMax
 *   32  u64      size of the file
 *   40  u64      number of the first write group
 *   48  u64      previousEnd; 0 in the first segment
 *   56  3 × u64  device, inode and birth time; 0 if unknown
 *   80  u32      flags (1: followsLostTail)
 *   88  u64      discardedThrough, or 0
 *   96           zeros, to the end of the block
 *
 * `previousEnd` is the offset at which the previous segment's data ends. That data is durable
 * before this header is written, so invalid data below that offset is corruption, not a torn write.
 */
import fs from 'node:fs';
import { crc32 } from 'node:zlib';
import type { Slot, StoreId } from '@rsl/core';
import { newerFormatError } from '@rsl/core/protocol';
import { getUint53, byteViewOf, type FileId, setUint53, statFileId } from '@rsl/storage';
import { readFileId, writeFileId } from './header-file-id.ts';
import { blockBytes } from './record.ts';

export const formatVersion = 1;
const segmentMagic = 0x73_4c_53_52;
/** Offsets in a segment have 32 bits. This also bounds the repair of a file that was cut short. */
const segmentBytesMax = 2 ** 32;

export interface SegmentHeader {
  readonly sequence: number; // The segment's number.
  readonly store: StoreId; // The log's random ID, which can change between segments.
  /**
   * Seeds the checksums, so that a client cannot craft a value that looks like a valid write group.
   */
  readonly salt: number;
  /**
   * The size limit for a disk write that contains several write groups. To erase a torn write,
   * recovery zeroes this many bytes after the last valid write group.
   */
  readonly writeBytesMax: number;
  readonly size: number; // The size of the file in bytes.
  readonly firstWriteGroupNumber: number; // The numbering continues across segments.
  readonly previousEnd: number;
  /**
   * True if disk damage destroyed the last write groups before this segment, so the numbering may
   * have a gap. This segment's first write group then restores the log's metadata, such as the
   * promised ballot.
   */
  readonly followsLostTail?: boolean;
  /** If the log before this segment was discarded as corrupt, the last discarded slot. */
  readonly discardedThrough?: Slot | undefined;
  /** Identifies the physical file, to detect a copy. Filled in when the header is written. */
  readonly fileId: FileId;
}

export function encodeSegmentHeader(header: SegmentHeader): Uint8Array {
  const memory = byteViewOf(new Uint8Array(blockBytes));
  const { bytes, view } = memory;
  view.setUint32(0, segmentMagic, true);
  view.setUint32(8, formatVersion, true);
  view.setUint32(12, header.sequence, true);
  bytes.set(Buffer.from(header.store, 'hex'), 16);
  view.setUint32(24, header.salt, true);
  view.setUint32(28, header.writeBytesMax, true);
  setUint53(view, 32, header.size);
  setUint53(view, 40, header.firstWriteGroupNumber);
  setUint53(view, 48, header.previousEnd);
  writeFileId(memory, header.fileId);
  view.setUint32(80, header.followsLostTail ? 1 : 0, true);
  setUint53(view, 88, header.discardedThrough ?? 0);
  view.setUint32(4, crc32(bytes.subarray(8)), true);
  return bytes;
}

/**
 * Returns the header, or a description of why it is invalid. Throws RSL_INCOMPATIBLE if it has a
 * newer format, so that no repair can take the segment for damage.
 */
export function readSegmentHeader(block: Uint8Array, file = 'a segment'): SegmentHeader | string {
  if (block.length < blockBytes) return 'the file is too short for a segment header';
  const memory = byteViewOf(block);
  const { bytes, view } = memory;
  if (view.getUint32(0, true) !== segmentMagic) return 'not a segment file (bad magic number)';
  if (view.getUint32(4, true) !== crc32(bytes.subarray(8, blockBytes))) {
    return 'the segment header fails its checksum';
  }
  const version = view.getUint32(8, true);
  if (version > formatVersion) throw newerFormatError(file, 'log format', version, formatVersion);
  if (version !== formatVersion) return `expected format version ${formatVersion}, got ${version}`;
  const header: SegmentHeader = {
    sequence: view.getUint32(12, true),
    store: Buffer.from(bytes.subarray(16, 24)).toString('hex'),
    salt: view.getUint32(24, true),
    writeBytesMax: view.getUint32(28, true),
    size: getUint53(view, 32),
    firstWriteGroupNumber: getUint53(view, 40),
    previousEnd: getUint53(view, 48),
    fileId: readFileId(memory),
    followsLostTail: view.getUint32(80, true) === 1,
    discardedThrough: getUint53(view, 88) || undefined,
  };
  return hasValidFields(header) ? header : 'the segment header has a field that is out of range';
}

/** A u64 that is too large has been read as a negative number. */
const hasValidFields = (header: SegmentHeader): boolean =>
  header.size >= blockBytes &&
  header.size <= segmentBytesMax &&
  header.firstWriteGroupNumber > 0 &&
  header.previousEnd >= 0 &&
  (header.discardedThrough ?? 0) >= 0;

export function readFirstBlock(file: string): {
  block: Uint8Array;
  size: number;
  fileId: FileId;
} {
  const fd = fs.openSync(file, 'r');
  try {
    const block = new Uint8Array(blockBytes);
    const length = fs.readSync(fd, block, 0, blockBytes, 0);
    const fileId = statFileId(fd);
    return { block: block.subarray(0, length), size: fs.fstatSync(fd).size, fileId };
  } finally {
    fs.closeSync(fd);
  }
}

/** Returns the seed for the checksum in each write group's header. */
export function checksumSeedOf({ store, salt, sequence }: SegmentHeader): number {
  const { bytes, view } = byteViewOf(new Uint8Array(16));
  bytes.set(Buffer.from(store, 'hex'), 0);
  view.setUint32(8, salt, true);
  view.setUint32(12, sequence, true);
  return crc32(bytes);
}
