/**
 * Encodes consecutive executed slots, for a reply to the archiver and for an archive's files. Both
 * consist of one line of checksummed JSON, the *header*, and a *body* with an entry for each slot.
 * Bodies can be concatenated. The integers of an entry are little-endian.
 *
 *    0  u32  length of the value
 *    4  u32  CRC-32 of the value
 *    8  u32  checksum of the slot's outcomes, or 0 if it is unknown
 *   12  u8   flags: 1 if an operator has skipped the slot, 2 if a runtime follows
 *   13  …    with flag 2: u8 length, and the runtime that executed this slot and the next ones
 *    …  …    the value
 */
import { crc32 } from 'node:zlib';
import type { GroupId, Membership, Slot } from '@rsl/core';
import {
  encodeCheckedJson,
  frameError,
  parseCheckedJson,
  type SlotRecord,
  type Value,
} from '@rsl/core/protocol';

/** Covers the names and the contents of all files in an archive's `log` folder. */
export const formatVersion = 1;
const entryPrefixBytes = 13;
const [skippedFlag, runtimeFlag] = [1, 2];
const newline = 0x0a;

/** An executed slot, with what its execution produced. */
export interface ArchivedSlot extends SlotRecord {
  readonly slot: Slot;
  readonly value: Value;
}

/** Consecutive executed slots of a group. */
export interface SlotRun {
  readonly group: GroupId;
  /** The name of the group. */
  readonly name: string;
  /** The latest membership that the member which served the slots knows. */
  readonly membership: Membership;
  /** The group's first membership, if that member knows it. */
  readonly firstMembership?: Membership | undefined;
  readonly slots: readonly ArchivedSlot[];
}

export interface RunHeader extends Omit<SlotRun, 'slots'> {
  readonly firstSlot: Slot;
  readonly lastSlot: Slot;
  readonly bodyBytes: number;
  readonly bodyChecksum: number;
}

/** Encodes a run, with checksums. */
export function encodeSlotRun({ slots, ...source }: SlotRun): Uint8Array {
  const { firstMembership, group, membership, name } = source;
  const firstSlot = slots[0]?.slot ?? 1;
  const range = { firstSlot, lastSlot: firstSlot + slots.length - 1 };
  return joinRun({ group, name, membership, firstMembership, ...range }, encodeBody(slots));
}

/** Throws RSL_FRAME_INVALID for damaged bytes, and RSL_INCOMPATIBLE for a newer format. */
export function decodeSlotRun(bytes: Uint8Array): SlotRun {
  const parts = splitRun<RunHeader>(bytes, 'a run of slots');
  if (parts === undefined || !isIntact(parts)) throw frameError('a run of slots is damaged');
  const { firstMembership, firstSlot, group, membership, name } = parts.header;
  const slots = [...decodeBody(parts.body, firstSlot)];
  return { group, name, membership, ...(firstMembership && { firstMembership }), slots };
}

export function joinRun(
  header: Omit<RunHeader, 'bodyBytes' | 'bodyChecksum'>,
  body: Uint8Array,
): Uint8Array {
  const bodyFields = { bodyBytes: body.length, bodyChecksum: crc32(body) };
  const line = encodeCheckedJson({ format: formatVersion, ...header, ...bodyFields });
  return Buffer.concat([Buffer.from(line), body]);
}

/** Returns undefined if the header is damaged. Does not check the body. */
export function splitRun<H extends RunHeader>(
  bytes: Uint8Array,
  file: string,
): { readonly header: H; readonly body: Buffer } | undefined {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const end = buffer.indexOf(newline) + 1;
  const header = parseArchiveJson(buffer.toString('utf8', 0, end), file);
  if (typeof header?.['bodyBytes'] !== 'number') return undefined;
  return { header: header as unknown as H, body: buffer.subarray(end) };
}

export const parseArchiveJson = (text: string, file: string): Record<string, unknown> | undefined =>
  parseCheckedJson(text, { file, formatName: 'archive format', version: formatVersion });

export const isIntact = ({ body, header }: { header: RunHeader; body: Uint8Array }): boolean =>
  body.length === header.bodyBytes && crc32(body) === header.bodyChecksum;

export function encodeBody(slots: Iterable<ArchivedSlot>): Buffer {
  const parts: Uint8Array[] = [];
  let previousRuntime: string | undefined;
  for (const { isSkipped, outcomes, runtime = '', value } of slots) {
    const text = runtime === previousRuntime ? undefined : runtime.slice(0, 255);
    previousRuntime = runtime;
    const prefix = Buffer.allocUnsafe(
      entryPrefixBytes + (text === undefined ? 0 : 1 + text.length),
    );
    prefix.writeUInt32LE(value.bytes.length, 0);
    prefix.writeUInt32LE(value.checksum >>> 0, 4);
    prefix.writeUInt32LE(outcomes >>> 0, 8);
    prefix[12] = (isSkipped ? skippedFlag : 0) | (text === undefined ? 0 : runtimeFlag);
    if (text !== undefined) prefix.write(text, prefix.writeUInt8(text.length, 13), 'latin1');
    parts.push(prefix, value.bytes);
  }
  return Buffer.concat(parts);
}

/** Yields the slots from `from` on. Each value is a copy, so it keeps no large body in memory. */
export function* decodeBody(body: Buffer, firstSlot: Slot, from = 0): Generator<ArchivedSlot> {
  let runtime = '';
  for (let offset = 0, slot = firstSlot; offset < body.length; slot += 1) {
    const flags = body.readUInt8(offset + 12);
    let start = offset + entryPrefixBytes;
    if ((flags & runtimeFlag) !== 0) {
      const textEnd = start + 1 + body.readUInt8(start);
      runtime = body.toString('latin1', start + 1, textEnd);
      start = textEnd;
    }
    const end = start + body.readUInt32LE(offset);
    if (slot >= from) {
      const bytes = new Uint8Array(body.subarray(start, end));
      const value = { bytes, checksum: body.readUInt32LE(offset + 4) };
      const [outcomes, isSkipped] = [body.readUInt32LE(offset + 8), (flags & skippedFlag) !== 0];
      yield runtime === ''
        ? { slot, value, outcomes, isSkipped }
        : { slot, value, outcomes, isSkipped, runtime };
    }
    offset = end;
  }
}
