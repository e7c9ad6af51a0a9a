/**
 * Encodes records for the ring buffer of the persistent-memory log: a header of one cache line,
 * then the value, padded to whole lines. The native addon later fills in two header fields: the
 * record's position and the checksum of the header itself.
 */
import type { Ballot, Slot } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import { type ByteView, getUint53, RecordCodec, roundUp, valueBytesOf } from '@rsl/storage';
import { layout } from './layout.ts';

const { lineBytes } = layout;
const codec = new RecordCodec(layout);

/** The record kinds. Do not reorder: each is stored as its index plus 1, and 0 marks padding. */
const kinds: readonly (LogRecord['kind'] | 'identity')[] = [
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
  'identity',
  'divergence',
  'outcomes',
];
const voteKind = 2;
const decidedKind = 3;
const outcomesKind = kinds.indexOf('outcomes') + 1;
/** The kind of the record that holds the log's identity. It is stored outside the ring buffer. */
export const identityKind = kinds.indexOf('identity') + 1;

/** The records of one append, with their serialized values and total size. */
export interface PackedRecords {
  readonly records: readonly LogRecord[];
  readonly values: readonly Uint8Array[];
  readonly bytes: number;
}

export function packRecords(records: readonly LogRecord[]): PackedRecords {
  const values = records.map(valueBytesOf);
  const bytes = values.reduce((sum, value) => sum + recordBytesOf(value.length), 0);
  return { records, values, bytes };
}

/** The size in the ring of a record with a value of this length. */
export const recordBytesOf = (length: number): number => lineBytes + roundUp(length, lineBytes);

/** Encodes the records into `target` at offset `at`. Returns the offset after the last record. */
export function writePackedRecords(
  target: ByteView,
  at: number,
  { records, values }: PackedRecords,
): number {
  let next = at;
  for (const [i, record] of records.entries()) {
    const value = values[i] as Uint8Array;
    const header = next;
    next = writeKindAndValue(target, header, kinds.indexOf(record.kind) + 1, value);
    codec.encode(target.view, header, record, value);
  }
  return next;
}

/**
 * Writes a record's kind, length and value, and zeroes its other fields and padding. Returns the
 * offset after the record.
 */
export function writeKindAndValue(
  target: ByteView,
  at: number,
  kind: number,
  value: Uint8Array,
): number {
  const { bytes, view } = target;
  const next = at + recordBytesOf(value.length);
  bytes.fill(0, at, at + lineBytes);
  view.setUint32(at + layout.lengthAt, value.length, true);
  view.setUint8(at + layout.kindAt, kind);
  bytes.set(value, at + lineBytes);
  bytes.fill(0, at + lineBytes + value.length, next);
  return next;
}

/** A parsed record header. The addon has already verified the header's checksum. */
export interface RecordHeader {
  readonly kind: number;
  readonly slot: Slot;
  readonly length: number;
  readonly checksum: number;
  readonly isValueCorrupt: boolean;
  /** The record's offset in the buffer that it was read from. */
  readonly at: number;
}

export function readRecordHeader({ view }: ByteView, at: number): RecordHeader {
  return {
    kind: view.getUint8(at + layout.kindAt),
    slot: getUint53(view, at + layout.slotAt),
    length: view.getUint32(at + layout.lengthAt, true),
    checksum: view.getUint32(at + layout.checksumAt, true),
    isValueCorrupt: (view.getUint8(at + layout.flagsAt) & layout.lostFlag) !== 0,
    at,
  };
}

/** True for a vote or a decided value, unless its slot was too large to read. */
export const isSlotRecord = ({ kind, slot }: RecordHeader): boolean =>
  (kind === voteKind || kind === decidedKind) && slot >= 0;

/** True for an `outcomes` record with a corrupt value, which is dropped and is not damage. */
export const isCorruptOutcomes = ({ kind, isValueCorrupt }: RecordHeader): boolean =>
  kind === outcomesKind && isValueCorrupt;

/** Returns the ballot of a vote record, or undefined for any other kind of record. */
export const ballotOf = ({ view }: ByteView, { kind, at }: RecordHeader): Ballot | undefined =>
  kind === voteKind ? codec.readBallot(view, at) : undefined;

/**
 * Decodes a record, or returns undefined for an unknown kind, an invalid slot or an unparsable
 * value. The result may alias `memory`.
 */
export const readRecord = (memory: ByteView, header: RecordHeader): LogRecord | undefined =>
  header.slot < 0
    ? undefined
    : codec.decode(memory.view, header, kinds[header.kind - 1], storedValueOf(memory, header));

/** Like `readRecordHeader`, but returns undefined unless the whole record lies within `memory`. */
export function readHeaderWithin(memory: ByteView, at: number): RecordHeader | undefined {
  if (at + lineBytes > memory.bytes.length) return undefined;
  const header = readRecordHeader(memory, at);
  return at + recordBytesOf(header.length) <= memory.bytes.length ? header : undefined;
}

/**
 * Decodes metadata records that are stored outside the ring buffer, from offset `at` to the end of
 * `memory`. Returns undefined if one of them is malformed, or is a vote or a decided value.
 */
export function readMetadataRecords(memory: ByteView, at = 0): LogRecord[] | undefined {
  const records: LogRecord[] = [];
  for (let offset = at; offset < memory.bytes.length;) {
    const header = readHeaderWithin(memory, offset);
    if (header === undefined || isSlotRecord(header)) return undefined;
    const record = readRecord(memory, header);
    if (record === undefined) return undefined;
    records.push(record);
    offset += recordBytesOf(header.length);
  }
  return records;
}

export const storedValueOf = ({ bytes }: ByteView, { at, length }: RecordHeader): Uint8Array =>
  bytes.subarray(at + lineBytes, at + lineBytes + length);
