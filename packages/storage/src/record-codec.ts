/**
 * Encodes and decodes log records for any log store. A record has a header with a ballot, a slot
 * and a checksum, and may have a value. Each store chooses where the header fields are, and how it
 * stores the record's kind and length. Integers are little-endian.
 *
 * Two kinds reuse header fields. A `start` record has its nonce in the ballot's configuration and
 * round, and its count in the slot. A `lease` record has its duration in the slot.
 */
import { crc32 } from 'node:zlib';
import { requires } from '@rsl/contracts';
import type { Ballot, Slot } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import { membershipFromJson, membershipToJson, zeroBallot } from '@rsl/core/protocol';
import { byteViewOf, getUint53, setUint53 } from './byte-view.ts';
import { decodeDivergence, encodeDivergence } from './divergence-codec.ts';
import { decodeSkippedSlots, encodeSkippedSlots } from './skipped-slots-codec.ts';
import { decodeStoreVersions, encodeStoreVersions } from './store-versions-codec.ts';

/** The byte offsets of the fields in a record header. */
export interface RecordLayout {
  readonly proposerAt: number; // u16
  readonly configurationAt: number; // u32
  readonly roundAt: number; // u32
  readonly slotAt: number; // u64
  readonly checksumAt: number; // u32, the CRC-32 of the value
}

const twoPow32 = 2 ** 32;
const nonceEnd = 2 ** 48;
/** A u64 for the slot, and a u8 that is 1 while the replica is paused. */
const limitBytes = 9;
const noBytes = new Uint8Array(0);

/** Returns the bytes stored after a record's header, or none if the record fits in its header. */
export function valueBytesOf(record: LogRecord): Uint8Array {
  switch (record.kind) {
    case 'vote':
      return record.vote.value.bytes;
    case 'decided':
      return record.value.bytes;
    case 'outcomes':
      return record.bytes;
    case 'configuration':
    case 'creation':
      return membershipToJson(record.membership);
    case 'start':
      return record.limit === undefined ? noBytes : encodeLimit(record.limit);
    case 'store-versions':
      return encodeStoreVersions(record.storeVersions);
    case 'skipped-slots':
      return encodeSkippedSlots(record);
    case 'divergence':
      return encodeDivergence(record);
    default:
      return noBytes;
  }
}

function encodeLimit({ isPaused, slot }: { isPaused: boolean; slot: Slot }): Uint8Array {
  const { bytes, view } = byteViewOf(new Uint8Array(limitBytes));
  setUint53(view, 0, slot);
  bytes[limitBytes - 1] = Number(isPaused);
  return bytes;
}

function decodeStart(
  { configuration, round }: Ballot,
  count: number,
  bytes: Uint8Array,
): LogRecord | undefined {
  const nonce = configuration + round * twoPow32;
  if (nonce >= nonceEnd) return undefined;
  if (bytes.length === 0) return { kind: 'start', count, nonce };
  const slot = bytes.length === limitBytes ? getUint53(byteViewOf(bytes).view, 0) : -1;
  const flag = bytes[limitBytes - 1] ?? 0;
  if (slot < 0 || flag > 1) return undefined;
  return { kind: 'start', count, nonce, limit: { slot, isPaused: flag === 1 } };
}

export class RecordCodec {
  readonly #layout: RecordLayout;

  constructor(layout: RecordLayout) {
    this.#layout = layout;
  }

  /** Writes the fields of the header at offset `at`. `value` is the result of `valueBytesOf`. */
  encode(view: DataView, at: number, record: LogRecord, value: Uint8Array): void {
    switch (record.kind) {
      case 'promise':
        return this.writeFields(view, at, record.ballot, 0);
      case 'vote': {
        const { vote, slot } = record;
        return this.writeFields(view, at, vote.ballot, slot, vote.value.checksum);
      }
      case 'decided':
        return this.writeFields(view, at, zeroBallot, record.slot, record.value.checksum);
      case 'decided-through':
        return this.writeFields(view, at, zeroBallot, record.slot);
      case 'outcomes':
        return this.writeFields(view, at, zeroBallot, record.slot, crc32(value));
      case 'start': {
        const { nonce, count } = record;
        requires(() => nonce >= 0 && nonce < nonceEnd, 'stored-1: a nonce fits 48 bits');
        const [configuration, round] = [nonce % twoPow32, Math.floor(nonce / twoPow32)];
        const ballot = { configuration, round, proposer: 0 };
        return this.writeFields(view, at, ballot, count, crc32(value));
      }
      case 'lease':
        return this.writeFields(view, at, zeroBallot, record.leaseMs);
      default:
        return this.writeFields(view, at, zeroBallot, 0, crc32(value));
    }
  }

  writeFields(view: DataView, at: number, ballot: Ballot, slot: Slot, checksum = 0): void {
    requires(() => Number.isSafeInteger(slot) && slot >= 0, 'stored-2: a slot is a natural number');
    requires(
      () => ballot.configuration < twoPow32 && ballot.round < twoPow32 && ballot.proposer < 65_536,
      'stored-3: a ballot fits its header fields',
    );
    const layout = this.#layout;
    view.setUint16(at + layout.proposerAt, ballot.proposer, true);
    view.setUint32(at + layout.configurationAt, ballot.configuration, true);
    view.setUint32(at + layout.roundAt, ballot.round, true);
    setUint53(view, at + layout.slotAt, slot);
    view.setUint32(at + layout.checksumAt, checksum, true);
  }

  readBallot(view: DataView, at: number): Ballot {
    const layout = this.#layout;
    return {
      configuration: view.getUint32(at + layout.configurationAt, true),
      round: view.getUint32(at + layout.roundAt, true),
      proposer: view.getUint16(at + layout.proposerAt, true),
    };
  }

  /**
   * Decodes the record whose header is at `header.at`. Returns undefined if the value is malformed
   * or `kind` is not a kind of `LogRecord`. A slot's value is a view of `bytes`, not a copy.
   */
  decode(
    view: DataView,
    header: { readonly at: number; readonly slot: Slot; readonly checksum: number },
    kind: string | undefined,
    bytes: Uint8Array,
  ): LogRecord | undefined {
    const { at, slot, checksum } = header;
    switch (kind) {
      case 'promise':
        return { kind, ballot: this.readBallot(view, at) };
      case 'vote': {
        const ballot = this.readBallot(view, at);
        return { kind, slot, vote: { ballot, value: { bytes, checksum } } };
      }
      case 'decided':
        return { kind, slot, value: { bytes, checksum } };
      case 'decided-through':
        return { kind, slot };
      case 'outcomes':
        return { kind, slot, bytes: new Uint8Array(bytes) };
      case 'configuration':
      case 'creation': {
        const membership = membershipFromJson(bytes);
        return membership && { kind, membership };
      }
      case 'start':
        return decodeStart(this.readBallot(view, at), slot, bytes);
      case 'store-versions': {
        const storeVersions = decodeStoreVersions(bytes);
        return storeVersions && { kind, storeVersions };
      }
      case 'lease':
        return { kind, leaseMs: slot };
      case 'skipped-slots':
        return decodeSkippedSlots(bytes);
      case 'divergence':
        return decodeDivergence(bytes);
      default:
        return undefined;
    }
  }
}
