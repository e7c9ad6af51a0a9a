/**
 * Records as they stand in the ring: a header of one line, then the value, then zeros up to the
 * next line. Positions and checksums of headers are filled in by the addon.
 */
import { crc32 } from 'node:zlib';
import { type LogRecord, membershipFromJson, membershipToJson } from '@rsl/core/protocol';
import type { Ballot, Slot } from '@rsl/core/protocol';
import {
  decodeStoreVersions,
  encodeStoreVersions,
  getUint53,
  type ByteView,
  roundUp,
  setUint53,
} from '@rsl/storage';
import { layout } from './layout.ts';

const { lineBytes } = layout;
const two32 = 2 ** 32;
const noBytes = new Uint8Array(0);

/** Kinds by number, from 1; 0 only fills a block. */
const kinds: readonly LogRecord['kind'][] = [
  'promise',
  'vote',
  'decided',
  'decided-through',
  'configuration',
  'bootstrap',
  'start',
  'store-versions',
  'lease',
];
const voteKind = 2;
const decidedKind = 3;
/** In front of what is kept: who the log belongs to. */
export const identityKind = 10;

/** Records of one append, with the values that they are stored with. */
export interface PackedRecords {
  readonly records: readonly LogRecord[];
  readonly values: readonly Uint8Array[];
  readonly bytes: number;
}

export function packRecords(records: readonly LogRecord[]): PackedRecords {
  const values = records.map(valueOf);
  return {
    records,
    values,
    bytes: values.reduce((sum, value) => sum + recordBytesOf(value.length), 0),
  };
}

/** What a record with such a value takes. */
export const recordBytesOf = (length: number): number => lineBytes + roundUp(length, lineBytes);

function valueOf(record: LogRecord): Uint8Array {
  switch (record.kind) {
    case 'vote':
      return record.vote.value.bytes;
    case 'decided':
      return record.value.bytes;
    case 'configuration':
    case 'bootstrap':
      return membershipToJson(record.membership);
    case 'store-versions':
      return encodeStoreVersions(record.storeVersions);
    default:
      return noBytes;
  }
}

/** Returns where the next one goes. */
export function writePacked(to: ByteView, at: number, { records, values }: PackedRecords): number {
  let next = at;
  for (const [i, record] of records.entries()) {
    const value = values[i] as Uint8Array;
    const header = next;
    next = writeValue(to, header, kinds.indexOf(record.kind) + 1, value);
    writeFields(to.view, header, record, value);
  }
  return next;
}

/** All of a record but what its kind adds to the header. */
export function writeValue(to: ByteView, at: number, kind: number, value: Uint8Array): number {
  const { bytes, view } = to;
  const next = at + recordBytesOf(value.length);
  bytes.fill(0, at, at + lineBytes);
  view.setUint32(at + layout.lengthAt, value.length, true);
  view.setUint8(at + layout.kindAt, kind);
  bytes.set(value, at + lineBytes);
  bytes.fill(0, at + lineBytes + value.length, next);
  return next;
}

function writeFields(view: DataView, at: number, record: LogRecord, value: Uint8Array): void {
  switch (record.kind) {
    case 'promise':
      return writeBallot(view, at, record.ballot);
    case 'vote':
      writeBallot(view, at, record.vote.ballot);
      return writeSlot(view, at, record.slot, record.vote.value.checksum);
    case 'decided':
      return writeSlot(view, at, record.slot, record.value.checksum);
    case 'decided-through':
      return writeSlot(view, at, record.slot);
    case 'start':
      view.setUint32(at + layout.configurationAt, record.nonce % two32, true);
      view.setUint32(at + layout.roundAt, Math.floor(record.nonce / two32), true);
      return writeSlot(view, at, record.count);
    case 'lease':
      return writeSlot(view, at, record.leaseMs);
    default:
      writeChecksum(view, at, crc32(value));
  }
}

function writeSlot(view: DataView, at: number, slot: number, checksum = 0): void {
  setUint53(view, at + layout.slotAt, slot);
  writeChecksum(view, at, checksum);
}

export function writeChecksum(view: DataView, at: number, checksum: number): void {
  view.setUint32(at + layout.checksumAt, checksum, true);
}

function writeBallot(view: DataView, at: number, ballot: Ballot): void {
  view.setUint16(at + layout.proposerAt, ballot.proposer, true);
  view.setUint32(at + layout.configurationAt, ballot.configuration, true);
  view.setUint32(at + layout.roundAt, ballot.round, true);
}

/** A record in memory: its header was checked, and its value if that is not lost. */
export interface RecordHeader {
  readonly kind: number;
  readonly slot: Slot;
  readonly length: number;
  readonly checksum: number;
  readonly isLost: boolean;
  /** In the memory that it was read from. */
  readonly at: number;
}

export function readRecordHeader({ view }: ByteView, at: number): RecordHeader {
  return {
    kind: view.getUint8(at + layout.kindAt),
    slot: getUint53(view, at + layout.slotAt),
    length: view.getUint32(at + layout.lengthAt, true),
    checksum: view.getUint32(at + layout.checksumAt, true),
    isLost: (view.getUint8(at + layout.flagsAt) & layout.lostFlag) !== 0,
    at,
  };
}

/** Has it a value of a slot? */
export const isSlotRecord = ({ kind }: RecordHeader): boolean =>
  kind === voteKind || kind === decidedKind;

/** Undefined for a learned value, which no ballot belongs to. */
export const ballotOf = ({ view }: ByteView, { kind, at }: RecordHeader): Ballot | undefined =>
  kind === voteKind ? readBallot(view, at) : undefined;

const readBallot = (view: DataView, at: number): Ballot => ({
  configuration: view.getUint32(at + layout.configurationAt, true),
  round: view.getUint32(at + layout.roundAt, true),
  proposer: view.getUint16(at + layout.proposerAt, true),
});

/** Undefined if it is none of these kinds, or cannot be parsed. A value is a view of the memory. */
export function readRecord(memory: ByteView, stored: RecordHeader): LogRecord | undefined {
  const { view } = memory;
  const { at, slot, checksum } = stored;
  const bytes = valueAt(memory, stored);
  const kind = kinds[stored.kind - 1];
  switch (kind) {
    case 'promise':
      return { kind, ballot: readBallot(view, at) };
    case 'vote':
      return { kind, slot, vote: { ballot: readBallot(view, at), value: { bytes, checksum } } };
    case 'decided':
      return { kind, slot, value: { bytes, checksum } };
    case 'decided-through':
      return { kind, slot };
    case 'configuration':
    case 'bootstrap': {
      const membership = membershipFromJson(bytes);
      return membership && { kind, membership };
    }
    case 'start': {
      const low = view.getUint32(at + layout.configurationAt, true);
      const nonce = low + view.getUint32(at + layout.roundAt, true) * two32;
      return { kind, count: slot, nonce };
    }
    case 'store-versions': {
      const storeVersions = decodeStoreVersions(bytes);
      return storeVersions && { kind, storeVersions };
    }
    case 'lease':
      return { kind, leaseMs: slot };
    default:
      return undefined;
  }
}

export const valueAt = ({ bytes }: ByteView, { at, length }: RecordHeader): Uint8Array =>
  bytes.subarray(at + lineBytes, at + lineBytes + length);
