/**
 * The end marker records how far the log is durable. It is stored outside the log's data files
 * (segments), so that recovery can detect a *lost tail*: durable records missing from the end of
 * the log. For that case, the marker also holds the metadata that a replica must not forget, such
 * as its promise. Two copies are written alternately, so that one survives a torn write.
 *
 * The layout, by byte offset:
 *
 *     0  magic "RSLe" (u32)
 *     4  checksum of bytes 8 … 127 (u32)
 *     8  store ID (8 bytes)
 *    16  zeros
 *    24  position (u64)
 *    32  zeros
 *    56  the file's device, inode and birth time (u64 each)
 *   128  a write group (see record.ts) with the records
 */
import fs from 'node:fs';
import path from 'node:path';
import { crc32 } from 'node:zlib';
import type { Slot, StoreId } from '@rsl/core';
import type { AcceptorState, ByteView, CopyStatus, FileId } from '@rsl/storage';
import { byteViewOf, compareFileIds, getUint53, roundUp, setUint53 } from '@rsl/storage';
import { statFileId } from '@rsl/storage';
import { readFileId, writeFileId } from './header-file-id.ts';
import type { FileRecord, StoredRecord } from './record.ts';
import { blockBytes, buildWriteGroup, decodeRecord, encodeWriteGroup } from './record.ts';
import { forEachRecord, writeGroupHeaderBytes, isValueIntact, lostTailKind } from './record.ts';
import { lostTailRecords, readWriteGroupHeader, sealWriteGroup, voteBoundsOf } from './record.ts';
import { decodeOwner, ownerKind } from './shared-record.ts';

const magic = 0x65_4c_53_52;
const headerBytes = 128;

/** Records by owner ID: a replica's number within a shared log, or 0 if the log is not shared. */
export type RecordsByOwner = ReadonlyMap<number, readonly FileRecord[]>;

export interface EndMarker {
  /** The log's random ID. */
  readonly store: StoreId;
  /** The sequence number of the last write group (atomic append) that is known to be durable. */
  readonly position: number;
  readonly firstSlot: Slot;
  /** The number of the oldest segment in use. Older segments hold only slots below `firstSlot`. */
  readonly oldestNeededSegment: number;
  /** The metadata records to restore if the log turns out to end before `position`. */
  readonly records: RecordsByOwner;
}

export interface StoredEndMarker extends EndMarker {
  /** Identifies the file that the marker was written to. */
  readonly fileId: FileId;
  /** Whether the marker's file has been copied since it was written, judging by `fileId`. */
  readonly copyStatus: CopyStatus;
}

export const endMarkerFiles = (directory: string): readonly string[] =>
  ['end.0', 'end.1'].map((name) => path.join(directory, name));

/** Returns one replica's records for the marker. */
export const endMarkerRecords = (acceptor: AcceptorState): FileRecord[] => [
  ...acceptor.restorableRecords(),
  // Upper bounds on the slots and ballots of the votes that a lost tail could have held.
  ...lostTailRecords(acceptor.voteBounds),
];

export function mergeIntoWriteGroup(byOwner: RecordsByOwner) {
  const owners = [...byOwner].flatMap(([id, records]) => records.map(() => id));
  return buildWriteGroup([...byOwner.values()].flat(), owners);
}

/** Encodes the marker, padded to a whole number of blocks. */
export function encodeEndMarker(marker: EndMarker, fileId: FileId): Uint8Array {
  const group = mergeIntoWriteGroup(marker.records);
  const memory = byteViewOf(new Uint8Array(roundUp(headerBytes + group.bytes, blockBytes)));
  const { bytes, view } = memory;
  view.setUint32(0, magic, true);
  bytes.set(Buffer.from(marker.store, 'hex'), 8);
  setUint53(view, 24, marker.position);
  writeFileId(memory, fileId);
  const checksum = crc32(bytes.subarray(8, headerBytes));
  view.setUint32(4, checksum, true);
  encodeWriteGroup(memory, headerBytes, group, {
    number: 1,
    syncedSegment: 0,
    syncedOffset: 0,
    firstSlot: marker.firstSlot,
    oldestNeededSegment: marker.oldestNeededSegment,
    isCarryOver: false,
    offset: headerBytes,
  });
  sealWriteGroup(memory, headerBytes, group.bytes, checksum);
  return bytes;
}

/** Returns the contents of each of `endMarkerFiles`, or undefined if it is missing or invalid. */
export const readEndMarkers = (directory: string): (StoredEndMarker | undefined)[] =>
  endMarkerFiles(directory).map(readEndMarker);

export const newestEndMarker = ([a, b]: readonly (StoredEndMarker | undefined)[]) =>
  a === undefined || (b !== undefined && b.position > a.position) ? b : a;

export const noEndMarkerProblem =
  'both copies of the end marker are missing or invalid, so the log may have lost its tail';

function readEndMarker(file: string): StoredEndMarker | undefined {
  if (!fs.existsSync(file)) return undefined;
  const fd = fs.openSync(file, 'r');
  try {
    return decodeEndMarker(byteViewOf(fs.readFileSync(fd)), statFileId(fd));
  } catch (error) {
    // Treat a copy with a bad sector as missing, so that the other copy can still be used.
    if ((error as NodeJS.ErrnoException).code === 'EIO') return undefined;
    throw error;
  } finally {
    fs.closeSync(fd);
  }
}

function decodeEndMarker(memory: ByteView, actualFileId: FileId): StoredEndMarker | undefined {
  const { bytes, view } = memory;
  if (bytes.length < headerBytes + writeGroupHeaderBytes) return undefined;
  const checksum = crc32(bytes.subarray(8, headerBytes));
  if (view.getUint32(0, true) !== magic || view.getUint32(4, true) !== checksum) return undefined;
  const fileOffset = headerBytes; // `memory` holds the whole file.
  const header = readWriteGroupHeader(memory, headerBytes, fileOffset, checksum);
  if (header === undefined || headerBytes + header.length > bytes.length) return undefined;
  const records = new Map<number, FileRecord[]>();
  const isValid = forEachRecord(memory, headerBytes, header, (stored) => {
    const record = isValueIntact(bytes, stored) ? decodeMarkerRecord(memory, stored) : undefined;
    if (record === undefined) return false;
    if (!records.has(stored.ownerId)) records.set(stored.ownerId, []);
    records.get(stored.ownerId)?.push(record);
    return true;
  });
  const position = getUint53(view, 24); // Negative if the integer is too large.
  if (!isValid || position < 0) return undefined;
  const fileId = readFileId(memory);
  return {
    store: Buffer.from(bytes.subarray(8, 16)).toString('hex'),
    position,
    firstSlot: header.firstSlot,
    oldestNeededSegment: header.oldestNeededSegment,
    records,
    fileId,
    copyStatus: compareFileIds(fileId, actualFileId),
  };
}

function decodeMarkerRecord(memory: ByteView, stored: StoredRecord): FileRecord | undefined {
  if (stored.kind === lostTailKind) return { kind: 'lost-tail', ...voteBoundsOf(memory, stored) };
  if (stored.kind !== ownerKind) return decodeRecord(memory, stored);
  const owner = decodeOwner(memory.bytes.subarray(stored.valueAt, stored.valueAt + stored.length));
  return owner && { kind: 'owner', owner };
}
