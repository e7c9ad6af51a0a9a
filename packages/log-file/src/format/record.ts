/**
 * The encoding of a write group: the records that one append stores atomically in a segment (a file
 * of the log). Integers are little-endian, and a u64 is below 2^53. A write group starts at a
 * multiple of 64 bytes:
 *
 *   write group header, 64 bytes       record header, 32 bytes, one per record
 *    0 u32 magic "RSLg"                  0 u8  kind (from 1, in the order of `kinds`)
 *    4 u32 checksum of bytes 8 … 63      1 u8  flags (1: relocated by compaction)
 *    8 u64 number: 1, 2, 3 …             2 u16 ballot: proposer
 *   16 u32 syncedSegment                 4 u32 ballot: configuration
 *   20 u32 syncedOffset                  8 u32 ballot: round
 *   24 u64 firstSlot                    12 u32 length of the value
 *   32 u32 record count                 16 u32 CRC-32 of the value
 *   36 u32 CRC-32 of record headers     20 u32 ownerId; 0 unless replicas share the log
 *   40 u32 total length                 24 u64 slot
 *   44 u32 flags (1: isCarryOver)
 *   48 u32 oldestNeededSegment         The values follow the record headers, and zeros pad
 *   52 u32 offset in the segment       the write group to its total length.
 *   56 u64 0
 *
 * Two kinds reuse header fields. A `start` record, written when the replica starts, has a random
 * nonce at offset 4 and a count of starts in `slot`. A `lease` record has its duration in `slot`.
 *
 * The header's checksum is seeded per segment and covers the offset, so it detects misdirected
 * writes and stale data in a recycled file. Record headers and values have separate checksums, so a
 * record can still be identified when its value is corrupt.
 */
import { crc32 } from '@rsl/bytes';
import type { Ballot, Slot } from '@rsl/core';
import type { LogRecord, VoteBounds } from '@rsl/core/protocol';
import { zeroBallot } from '@rsl/core/protocol';
import type { ByteView } from '@rsl/storage';
import { getUint53, RecordCodec, roundUp, setUint53, valueBytesOf } from '@rsl/storage';
import type { LostTailRecord } from '@rsl/storage/inspect';
import { encodeOwner, ownerDeletedKind, type SharedRecord } from './shared-record.ts';

/** Writes are aligned and padded to whole blocks, so a synced block is never rewritten. */
export const blockBytes = 4096;
export const writeGroupAlignment = 64;
export const writeGroupHeaderBytes = 64;
export const recordHeaderBytes = 32;

const writeGroupMagic = 0x67_4c_53_52;
const carryOverFlag = 1;
const relocatedFlag = 1;
const codec = new RecordCodec({
  proposerAt: 2,
  configurationAt: 4,
  roundAt: 8,
  checksumAt: 16,
  slotAt: 24,
});

export type FileRecord = LogRecord | SharedRecord | LostTailRecord;

/** The order is part of the format: a record stores its kind's index plus 1. */
const kinds: readonly FileRecord['kind'][] = [
  'promise',
  'vote',
  'decided',
  'decided-through',
  'configuration',
  'creation',
  'start',
  'store-versions',
  'lease',
  'skipped-slots',
  'owner',
  'first-slot',
  'lost-vote', // This kind and the next stand in for a record whose value was found corrupt.
  'lost-decided',
  'lost-tail',
  'divergence',
  'outcomes',
  'owner-deleted',
];

export const lostTailKind = kinds.indexOf('lost-tail') + 1;
export const outcomesKind = kinds.indexOf('outcomes') + 1;
export const voteKind = 2;
export const decidedKind = 3;
const ownerKind = kinds.indexOf('owner') + 1;

/**
 * True for the kinds of `LogRecord`. The rest, `owner` through `lost-tail` and `owner-deleted`, are
 * internal to this package.
 */
export const isLogRecordKind = (kind: number): boolean =>
  kind < ownerKind || (kind > lostTailKind && kind !== ownerDeletedKind);

export interface WriteGroupFields {
  readonly number: number;
  /** The log had been synced up to this segment and offset when this write group was written. */
  readonly syncedSegment: number;
  readonly syncedOffset: number;
  /** The log's truncation point: lower slots are discarded. */
  readonly firstSlot: Slot;
  /** Older segments can be reclaimed once this write group is durable. */
  readonly oldestNeededSegment: number;
  /** True for a segment's first write group, which repeats (carries over) the log's metadata. */
  readonly isCarryOver: boolean;
  readonly offset: number;
}

export interface WriteGroupHeader extends WriteGroupFields {
  readonly count: number;
  readonly recordsChecksum: number;
  readonly length: number;
}

/** A write group with serialized values and a known size, ready for `encodeWriteGroup`. */
export interface WriteGroup {
  readonly records: readonly FileRecord[];
  /** The replica that owns each record in a shared log, or one owner for all the records. */
  readonly ownerIds: number | readonly number[];
  /** True if compaction is moving these records out of an older segment. */
  readonly relocated: boolean;
  /** The serialized value of each record; empty for kinds without a value. */
  readonly values: readonly Uint8Array[];
  readonly bytes: number;
}

export function buildWriteGroup(
  records: readonly FileRecord[],
  ownerIds: number | readonly number[] = 0,
  relocated = false,
): WriteGroup {
  const values = records.map(serializeValue);
  let bytes = writeGroupHeaderBytes + records.length * recordHeaderBytes;
  for (const value of values) bytes += value.length;
  return { records, ownerIds, relocated, values, bytes: roundUp(bytes, writeGroupAlignment) };
}

/** Returns the bytes of a record's value, which are empty if its kind has no value. */
const serializeValue = (record: FileRecord): Uint8Array =>
  record.kind === 'owner' ? encodeOwner(record.owner) : valueBytesOf(record as LogRecord);

/** Encodes a write group at offset `at`. `sealWriteGroup` later adds the length and checksum. */
export function encodeWriteGroup(
  target: ByteView,
  at: number,
  writeGroup: WriteGroup,
  header: WriteGroupFields,
): void {
  const { view, bytes } = target;
  const headersEnd = at + writeGroupHeaderBytes + writeGroup.records.length * recordHeaderBytes;
  let recordAt = at + writeGroupHeaderBytes;
  let valueAt = headersEnd;
  writeGroup.records.forEach((record, i) => {
    const value = writeGroup.values[i] as Uint8Array;
    encodeRecord(view, recordAt, record, value);
    if (writeGroup.relocated) bytes[recordAt + 1] = relocatedFlag;
    const ownerId =
      typeof writeGroup.ownerIds === 'number'
        ? writeGroup.ownerIds
        : (writeGroup.ownerIds[i] as number);
    view.setUint32(recordAt + 20, ownerId, true);
    bytes.set(value, valueAt);
    recordAt += recordHeaderBytes;
    valueAt += value.length;
  });
  bytes.fill(0, valueAt, at + writeGroup.bytes);

  bytes.fill(0, at, at + writeGroupHeaderBytes);
  view.setUint32(at, writeGroupMagic, true);
  setUint53(view, at + 8, header.number);
  view.setUint32(at + 16, header.syncedSegment, true);
  view.setUint32(at + 20, header.syncedOffset, true);
  setUint53(view, at + 24, header.firstSlot);
  view.setUint32(at + 32, writeGroup.records.length, true);
  view.setUint32(at + 36, crc32(bytes, 0, at + writeGroupHeaderBytes, headersEnd), true);
  view.setUint32(at + 44, header.isCarryOver ? carryOverFlag : 0, true);
  view.setUint32(at + 48, header.oldestNeededSegment, true);
  view.setUint32(at + 52, header.offset, true);
}

/** Sets the length and header checksum. `length` may include padding to the end of a block. */
export function sealWriteGroup(target: ByteView, at: number, length: number, seed: number): void {
  target.view.setUint32(at + 40, length, true);
  target.view.setUint32(
    at + 4,
    crc32(target.bytes, seed, at + 8, at + writeGroupHeaderBytes),
    true,
  );
}

function encodeRecord(view: DataView, at: number, record: FileRecord, value: Uint8Array): void {
  view.setUint32(at, kinds.indexOf(record.kind) + 1, true);
  view.setUint32(at + 12, value.length, true);
  switch (record.kind) {
    case 'owner':
      return codec.writeFields(view, at, zeroBallot, 0, crc32(value));
    case 'owner-deleted':
      return codec.writeFields(view, at, zeroBallot, 0);
    case 'lost-vote':
      return codec.writeFields(view, at, record.ballot, record.slot);
    case 'lost-tail':
      return codec.writeFields(view, at, record.ballot, record.through);
    case 'first-slot':
    case 'lost-decided':
      return codec.writeFields(view, at, zeroBallot, record.slot);
    default:
      return codec.encode(view, at, record, value);
  }
}

/**
 * Parses the header at buffer offset `at`. Returns undefined if it is invalid or was not written
 * for `fileOffset`.
 */
export function readWriteGroupHeader(
  { bytes, view }: ByteView,
  at: number,
  fileOffset: number,
  seed: number,
): WriteGroupHeader | undefined {
  if (view.getUint32(at, true) !== writeGroupMagic) return undefined;
  const checksum = crc32(bytes, seed, at + 8, at + writeGroupHeaderBytes);
  if (view.getUint32(at + 4, true) !== checksum) return undefined;
  const header: WriteGroupHeader = {
    number: getUint53(view, at + 8),
    syncedSegment: view.getUint32(at + 16, true),
    syncedOffset: view.getUint32(at + 20, true),
    firstSlot: getUint53(view, at + 24),
    count: view.getUint32(at + 32, true),
    recordsChecksum: view.getUint32(at + 36, true),
    length: view.getUint32(at + 40, true),
    isCarryOver: (view.getUint32(at + 44, true) & carryOverFlag) !== 0,
    oldestNeededSegment: view.getUint32(at + 48, true),
    offset: view.getUint32(at + 52, true),
  };
  const fits = writeGroupHeaderBytes + header.count * recordHeaderBytes <= header.length;
  const isValid = header.offset === fileOffset && header.length % writeGroupAlignment === 0 && fits;
  return isValid && header.number > 0 && header.firstSlot > 0 ? header : undefined;
}

/** A cheap test that rules out most offsets before a write group header is parsed in full. */
export const hasWriteGroupMagic = (view: DataView, at: number): boolean =>
  view.getUint32(at, true) === writeGroupMagic;

export interface StoredRecord {
  kind: number;
  slot: Slot;
  /** `at` and `valueAt` are the offsets of the record's header and value in the read buffer. */
  at: number;
  valueAt: number;
  length: number;
  checksum: number;
  ownerId: number;
  relocated: boolean;
}

/**
 * Visits the records of a write group whose header is valid. Each call to `visit` gets the same
 * object, overwritten. Returns false if a record header is corrupt or `visit` returns false. Values
 * are not checked.
 */
export function forEachRecord(
  { bytes, view }: ByteView,
  at: number,
  header: WriteGroupHeader,
  visit: (record: StoredRecord) => boolean,
): boolean {
  const headersAt = at + writeGroupHeaderBytes;
  const headersEnd = headersAt + header.count * recordHeaderBytes;
  if (crc32(bytes, 0, headersAt, headersEnd) !== header.recordsChecksum) return false;
  const record: StoredRecord = {
    kind: 0,
    slot: 0,
    at: 0,
    valueAt: headersEnd,
    length: 0,
    checksum: 0,
    ownerId: 0,
    relocated: false,
  };
  for (let recordAt = headersAt; recordAt < headersEnd; recordAt += recordHeaderBytes) {
    record.at = recordAt;
    record.kind = bytes[recordAt] as number;
    record.slot = getUint53(view, recordAt + 24);
    record.valueAt += record.length;
    record.length = view.getUint32(recordAt + 12, true);
    record.checksum = view.getUint32(recordAt + 16, true);
    record.ownerId = view.getUint32(recordAt + 20, true);
    record.relocated = bytes[recordAt + 1] === relocatedFlag;
    if (record.kind < 1 || record.kind > kinds.length || record.slot < 0) return false;
    if (record.valueAt + record.length > at + header.length) return false;
    if (!visit(record)) return false;
  }
  return true;
}

export const isSlotRecord = ({ kind }: StoredRecord): boolean =>
  kind === voteKind || kind === decidedKind;

export const isValueIntact = (bytes: Uint8Array, record: StoredRecord): boolean =>
  record.length === 0
    ? record.checksum === 0
    : crc32(bytes.subarray(record.valueAt, record.valueAt + record.length)) === record.checksum;

export const ballotAt = (view: DataView, at: number): Ballot => codec.readBallot(view, at);

export const voteBoundsOf = ({ view }: ByteView, { at, slot }: StoredRecord): VoteBounds => ({
  through: slot,
  ballot: ballotAt(view, at),
});

/**
 * Returns a `lost-tail` record for `bounds`, or no record if `bounds` is undefined. The record
 * holds upper bounds on the slots and ballots of votes lost from the end of the log.
 */
export const lostTailRecords = (bounds: VoteBounds | undefined): LostTailRecord[] =>
  bounds === undefined ? [] : [{ kind: 'lost-tail', ...bounds }];

/**
 * Decodes a record. Returns undefined if it is malformed, is of an internal kind, or is an
 * `outcomes` record that fails its checksum. Paxos values are views of `bytes`, not copies.
 */
export function decodeRecord(
  { bytes, view }: ByteView,
  stored: StoredRecord,
): LogRecord | undefined {
  if (stored.kind === outcomesKind && !isValueIntact(bytes, stored)) return undefined;
  const value = bytes.subarray(stored.valueAt, stored.valueAt + stored.length);
  return codec.decode(view, stored, kinds[stored.kind - 1], value);
}
