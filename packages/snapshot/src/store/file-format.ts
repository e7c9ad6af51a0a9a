/**
 * The bytes of a snapshot's file. Little-endian.
 *
 *   offset  bytes
 *        0      8  'RSLSNAP1'
 *        8      4  length of the header's text, at most 1 MiB
 *       12      4  CRC-32 of that text
 *       16      …  header: { version, group, slot, layout, chunkBytes, membership } as UTF-8 JSON,
 *                  then zeros up to a multiple of 4,096. Version 2 has { compression } as well
 *        …      …  chunks: length (4), CRC-32 of the chunk's number (4 bytes) and its bytes (4),
 *                  the bytes; all but the last one have `chunkBytes`, none is empty. In version 2
 *                  a chunk that is shorter than its content is deflated, and a hole follows: where
 *                  things are does not depend on what is in them
 *    end−56      8  'RSLSNEND'
 *    end−48      8  bytes of content
 *    end−40     32  SHA-256 of the content
 *     end−8      4  CRC-32 of the whole header, zeros included
 *     end−4      4  CRC-32 of the 52 bytes before
 *
 * The end is written last. So whatever has one that fits its header was written whole; whether the
 * medium has kept it is for the checksums of the chunks to say.
 */
import { crc32 } from 'node:zlib';
import { requires } from '@rsl/contracts';
import {
  membershipToJsonObject,
  parseMembership,
  type SnapshotDescriptor,
  type SnapshotMeta,
} from '@rsl/core/protocol';

/** How chunks are stored. Others than `none` are of version 2, which older software refuses. */
export type Compression = 'none' | 'deflate';
export const headerPrefixBytes = 16;
export const footerBytes = 56;
export const chunkPrefixBytes = 8;
const alignment = 4_096;
export const headerTextBytesMax = 1024 * 1024;
export const chunkBytesMin = 512;
export const chunkBytesMax = 16 * 1024 * 1024;

const startMagic = Buffer.from('RSLSNAP1', 'latin1');
const endMagic = Buffer.from('RSLSNEND', 'latin1');

/** What a file says of itself at its start. */
export interface SnapshotHeader {
  readonly group: string;
  readonly chunkBytes: number;
  readonly compression: Compression;
  readonly descriptor: SnapshotDescriptor;
}

/** What a file says of itself at its end. */
export interface SnapshotFooter {
  readonly bytes: number;
  readonly digest: string;
}

export function encodeHeader({
  descriptor,
  chunkBytes,
  compression,
  group,
}: SnapshotHeader): Uint8Array {
  const { layout, membership, slot } = descriptor;
  const all = { group, slot, layout, chunkBytes, membership: membershipToJsonObject(membership) };
  const told =
    compression === 'none' ? { version: 1, ...all } : { version: 2, ...all, compression };
  const text = Buffer.from(JSON.stringify(told), 'utf8');
  requires(() => text.length <= headerTextBytesMax, 'snapshot-file-1 a header is read as written');
  const bytes = Buffer.alloc(dataStart(text.length));
  startMagic.copy(bytes, 0);
  bytes.writeUInt32LE(text.length, 8);
  bytes.writeUInt32LE(crc32(text), 12);
  text.copy(bytes, headerPrefixBytes);
  return bytes;
}

const dataStart = (textBytes: number): number =>
  Math.ceil((headerPrefixBytes + textBytes) / alignment) * alignment;

/** How long the header is that begins with these 16 bytes; undefined if none does. */
export function decodeHeaderLength(prefix: Uint8Array): number | undefined {
  const bytes = Buffer.from(prefix.buffer, prefix.byteOffset, prefix.byteLength);
  if (bytes.length < headerPrefixBytes || !bytes.subarray(0, 8).equals(startMagic))
    return undefined;
  const textBytes = bytes.readUInt32LE(8);
  return textBytes <= headerTextBytesMax ? dataStart(textBytes) : undefined;
}

/** Undefined for anything that is not a whole header, and of another version. */
export function decodeHeader(header: Uint8Array): SnapshotHeader | undefined {
  const parsed = fieldsOf(header);
  return parsed && parseHeader(parsed);
}

/** Written by software that is later than this: it is whole, and not to be read here. */
export const isNewerFormatVersion = (header: Uint8Array): boolean =>
  Number(fieldsOf(header)?.['version']) > 2;

/** What a whole header says, whatever that is. */
function fieldsOf(header: Uint8Array): Record<string, unknown> | undefined {
  if (decodeHeaderLength(header) !== header.length) return undefined;
  const bytes = Buffer.from(header.buffer, header.byteOffset, header.byteLength);
  const textEnd = headerPrefixBytes + bytes.readUInt32LE(8);
  const text = bytes.subarray(headerPrefixBytes, textEnd);
  if (crc32(text) !== bytes.readUInt32LE(12)) return undefined;
  if (bytes.subarray(textEnd).some((byte) => byte !== 0)) return undefined;
  try {
    return JSON.parse(text.toString('utf8')) as Record<string, unknown>;
  } catch {
    return undefined;
  }
}

function parseHeader(parsed: Record<string, unknown>): SnapshotHeader | undefined {
  const compression = compressionOf(parsed);
  if (compression === undefined) return undefined;
  const { chunkBytes, group, layout, slot } = parsed;
  const membership = parseMembership(parsed['membership']);
  if (membership === undefined || typeof group !== 'string' || group === '') return undefined;
  if (!isIn(slot, 0, Number.MAX_SAFE_INTEGER) || !isIn(layout, 1, 65_535)) return undefined;
  if (!isIn(chunkBytes, chunkBytesMin, chunkBytesMax)) return undefined;
  return { group, chunkBytes, compression, descriptor: { slot, membership, layout } };
}

function compressionOf({ compression, version }: Record<string, unknown>): Compression | undefined {
  if (version === 1) return 'none';
  return version === 2 && compression === 'deflate' ? compression : undefined;
}

const isIn = (value: unknown, min: number, max: number): value is number =>
  Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max;

/** `stored`: its content, or that deflated. */
export function encodeChunkPrefix(number: number, stored: Uint8Array): Uint8Array {
  const prefix = Buffer.alloc(chunkPrefixBytes);
  prefix.writeUInt32LE(stored.length, 0);
  prefix.writeUInt32LE(chunkChecksum(number, stored), 4);
  return prefix;
}

/** What is stored of chunk `number`, if whole and of this place. `rest` follows the prefix. */
export function decodeChunk(
  number: number,
  prefix: Uint8Array,
  rest: Uint8Array,
): Uint8Array | undefined {
  const bytes = Buffer.from(prefix.buffer, prefix.byteOffset, chunkPrefixBytes);
  const length = bytes.readUInt32LE(0);
  const stored = rest.subarray(0, length);
  if (length === 0 || stored.length !== length) return undefined;
  return bytes.readUInt32LE(4) === chunkChecksum(number, stored) ? stored : undefined;
}

/** Its number is in it: a chunk that lies in another one's place is no chunk of that place. */
function chunkChecksum(number: number, stored: Uint8Array): number {
  const place = Buffer.alloc(4);
  place.writeUInt32LE(number);
  return crc32(stored, crc32(place));
}

export function encodeFooter(header: Uint8Array, { bytes, digest }: SnapshotFooter): Uint8Array {
  const end = Buffer.alloc(footerBytes);
  endMagic.copy(end, 0);
  end.writeBigUInt64LE(BigInt(bytes), 8);
  end.write(digest, 16, 'hex');
  end.writeUInt32LE(crc32(header), 48);
  end.writeUInt32LE(crc32(end.subarray(0, 52)), 52);
  return end;
}

/** Undefined unless it is the end of the file that begins with this header. */
export function decodeFooter(header: Uint8Array, given: Uint8Array): SnapshotFooter | undefined {
  const end = Buffer.from(given.buffer, given.byteOffset, given.byteLength);
  if (end.length !== footerBytes || !end.subarray(0, 8).equals(endMagic)) return undefined;
  if (end.readUInt32LE(52) !== crc32(end.subarray(0, 52))) return undefined;
  if (end.readUInt32LE(48) !== crc32(header)) return undefined;
  const bytes = Number(end.readBigUInt64LE(8));
  return { bytes, digest: end.toString('hex', 16, 48) };
}

/** Where things are in a file with this header, for content of so many bytes. */
export class ChunkOffsets {
  readonly #start: number;
  readonly chunkBytes: number;
  readonly compression: Compression;

  constructor(headerBytes: number, { chunkBytes, compression }: SnapshotHeader) {
    this.#start = headerBytes;
    this.chunkBytes = chunkBytes;
    this.compression = compression;
  }

  /** Which chunk has this byte of the content. */
  chunkIndexOf(offset: number): number {
    return Math.floor(offset / this.chunkBytes);
  }

  /** Where chunk `number` begins, its prefix first. */
  chunkOffset(number: number): number {
    return this.#start + number * (chunkPrefixBytes + this.chunkBytes);
  }

  /** The room of chunk `number`, its prefix included, in content of so many bytes. */
  chunkLength(number: number, bytes: number): number {
    return chunkPrefixBytes + Math.min(this.chunkBytes, bytes - number * this.chunkBytes);
  }

  /** Where the end begins. */
  footerOffset(bytes: number): number {
    const full = this.chunkIndexOf(bytes);
    const rest = bytes - full * this.chunkBytes;
    return this.chunkOffset(full) + (rest === 0 ? 0 : chunkPrefixBytes + rest);
  }
}

export const toSnapshotMeta = (
  about: SnapshotDescriptor,
  { bytes, digest }: SnapshotFooter,
): SnapshotMeta => ({
  ...about,
  bytes,
  digest,
});
