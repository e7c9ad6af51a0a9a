/**
 * The snapshot file format. The *content* is the saved state. Integers are little-endian.
 *
 *   offset  bytes
 *        0      8  'RSLSNAP1'
 *        8      4  length of the header JSON, at most 1 MiB
 *       12      4  CRC-32 of the header JSON
 *       16      …  header: { version, group, slot, layout, chunkBytes, compression, membership }
 *                  as UTF-8 JSON, zero-padded to end at a multiple of 4,096. `version` is that of
 *                  this format, and `layout` that of the content.
 *        …      …  the chunks; see below
 *    end−56      8  'RSLSNEND'
 *    end−48      8  content length in bytes
 *    end−40     32  SHA-256 of the content
 *     end−8      4  CRC-32 of the whole header, including padding
 *     end−4      4  CRC-32 of the preceding 52 bytes
 *
 * Each chunk has this layout:
 *
 *        0      4  length of the data
 *        4      4  CRC-32 of the 4-byte chunk number followed by the data
 *        8      …  data
 *
 * All chunks but the last hold `chunkBytes` of content, and none is empty. With compression, the
 * data is deflated if that makes it shorter. A sparse hole then follows the data, so that
 * compression does not change any offsets.
 *
 * Every version has the first 16 bytes and a padded header with `version`.
 *
 * The footer is written last, so a footer that matches the header shows that the file was written
 * completely. The chunk checksums detect later corruption.
 */
import { crc32 } from 'node:zlib';
import { requires } from '@rsl/contracts';
import {
  membershipFromJson,
  newerFormatError,
  type SnapshotDescriptor,
  type SnapshotMeta,
} from '@rsl/core/protocol';
import { fieldsOf, parseJson } from '@rsl/storage';

/** How chunks are stored. */
export type Compression = 'none' | 'deflate';
const formatVersion = 1;
export const headerPrefixBytes = 16;
export const footerBytes = 56;
export const chunkPrefixBytes = 8;
const alignment = 4_096;
const headerJsonBytesMax = 1024 * 1024;
const chunkBytesMin = 512;
const chunkBytesMax = 16 * 1024 * 1024;

const headerMagic = Buffer.from('RSLSNAP1', 'latin1');
const footerMagic = Buffer.from('RSLSNEND', 'latin1');

export interface SnapshotHeader {
  readonly group: string;
  readonly chunkBytes: number;
  readonly compression: Compression;
  readonly descriptor: SnapshotDescriptor;
}

export interface SnapshotFooter {
  /** The length of the content. */
  readonly bytes: number;
  /** The content's SHA-256, in hex. */
  readonly digest: string;
}

export function encodeHeader(header: SnapshotHeader): Uint8Array {
  const { chunkBytes, compression, descriptor, group } = header;
  const { layout, membership, slot } = descriptor;
  const json = { version: formatVersion, group, slot, layout, chunkBytes, compression, membership };
  const text = Buffer.from(JSON.stringify(json), 'utf8');
  requires(
    () => text.length <= headerJsonBytesMax,
    'snapshot-file-1: a header fits the size limit',
  );
  const bytes = Buffer.alloc(paddedHeaderLength(text.length));
  headerMagic.copy(bytes, 0);
  bytes.writeUInt32LE(text.length, 8);
  bytes.writeUInt32LE(crc32(text), 12);
  text.copy(bytes, headerPrefixBytes);
  return bytes;
}

const paddedHeaderLength = (jsonBytes: number): number =>
  Math.ceil((headerPrefixBytes + jsonBytes) / alignment) * alignment;

/** Returns the padded header length, given the first 16 bytes, or undefined if they are invalid. */
export function decodeHeaderLength(prefix: Uint8Array): number | undefined {
  const bytes = Buffer.from(prefix.buffer, prefix.byteOffset, prefix.byteLength);
  if (bytes.length < headerPrefixBytes) return undefined;
  if (!bytes.subarray(0, 8).equals(headerMagic)) return undefined;
  const jsonBytes = bytes.readUInt32LE(8);
  return jsonBytes <= headerJsonBytesMax ? paddedHeaderLength(jsonBytes) : undefined;
}

/**
 * Decodes a header. Returns undefined if it is corrupt or incomplete. Throws RSL_INCOMPATIBLE if it
 * has a newer format, so that no caller can take the file for damage.
 */
export function decodeHeader(header: Uint8Array, file = 'a snapshot'): SnapshotHeader | undefined {
  const parsed = parseHeaderJson(header);
  const version = parsed?.['version'];
  if (isInRange(version, formatVersion + 1, Infinity))
    throw newerFormatError(file, 'snapshot format', version, formatVersion);
  return parsed !== undefined && version === formatVersion ? validateHeader(parsed) : undefined;
}

function parseHeaderJson(header: Uint8Array): Record<string, unknown> | undefined {
  if (decodeHeaderLength(header) !== header.length) return undefined;
  const bytes = Buffer.from(header.buffer, header.byteOffset, header.byteLength);
  const jsonEnd = headerPrefixBytes + bytes.readUInt32LE(8);
  const text = bytes.subarray(headerPrefixBytes, jsonEnd);
  if (crc32(text) !== bytes.readUInt32LE(12)) return undefined;
  if (bytes.subarray(jsonEnd).some((byte) => byte !== 0)) return undefined;
  return fieldsOf(parseJson(text));
}

function validateHeader(parsed: Record<string, unknown>): SnapshotHeader | undefined {
  const { chunkBytes, compression, group, layout, slot } = parsed;
  if (compression !== 'none' && compression !== 'deflate') return undefined;
  const membership = parseMembership(parsed['membership']);
  if (membership === undefined || typeof group !== 'string' || group === '') return undefined;
  if (!isInRange(slot, 0, Number.MAX_SAFE_INTEGER)) return undefined;
  if (!isInRange(layout, 1, 65_535)) return undefined;
  if (!isInRange(chunkBytes, chunkBytesMin, chunkBytesMax)) return undefined;
  return { group, chunkBytes, compression, descriptor: { slot, membership, layout } };
}

function parseMembership(value: unknown): ReturnType<typeof membershipFromJson> {
  try {
    return membershipFromJson(Buffer.from(JSON.stringify(value)));
  } catch {
    return undefined; // The value is missing, or is nested too deeply.
  }
}

const isInRange = (value: unknown, min: number, max: number): value is number =>
  Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max;

/** Encodes a chunk's length and checksum. `stored` is its data on disk, which may be deflated. */
export function encodeChunkPrefix(chunkNumber: number, stored: Uint8Array): Uint8Array {
  const prefix = Buffer.alloc(chunkPrefixBytes);
  prefix.writeUInt32LE(stored.length, 0);
  prefix.writeUInt32LE(chunkChecksum(chunkNumber, stored), 4);
  return prefix;
}

/** Returns a chunk's stored data from the bytes after its prefix, or undefined if it is corrupt. */
export function decodeChunk(
  chunkNumber: number,
  prefix: Uint8Array,
  afterPrefix: Uint8Array,
): Uint8Array | undefined {
  const bytes = Buffer.from(prefix.buffer, prefix.byteOffset, chunkPrefixBytes);
  const length = bytes.readUInt32LE(0);
  const stored = afterPrefix.subarray(0, length);
  if (length === 0 || stored.length !== length) return undefined;
  return bytes.readUInt32LE(4) === chunkChecksum(chunkNumber, stored) ? stored : undefined;
}

/** Checksums the chunk's number and data, so that a chunk at the wrong offset fails the check. */
function chunkChecksum(chunkNumber: number, stored: Uint8Array): number {
  const numberBytes = Buffer.alloc(4);
  numberBytes.writeUInt32LE(chunkNumber);
  return crc32(stored, crc32(numberBytes));
}

export function encodeFooter(header: Uint8Array, { bytes, digest }: SnapshotFooter): Uint8Array {
  const footer = Buffer.alloc(footerBytes);
  footerMagic.copy(footer, 0);
  footer.writeBigUInt64LE(BigInt(bytes), 8);
  footer.write(digest, 16, 'hex');
  footer.writeUInt32LE(crc32(header), 48);
  footer.writeUInt32LE(crc32(footer.subarray(0, 52)), 52);
  return footer;
}

/** Decodes a footer. Returns undefined if it is corrupt or belongs to a different header. */
export function decodeFooter(header: Uint8Array, encoded: Uint8Array): SnapshotFooter | undefined {
  const footer = Buffer.from(encoded.buffer, encoded.byteOffset, encoded.byteLength);
  if (footer.length !== footerBytes || !footer.subarray(0, 8).equals(footerMagic)) return undefined;
  if (footer.readUInt32LE(52) !== crc32(footer.subarray(0, 52))) return undefined;
  if (footer.readUInt32LE(48) !== crc32(header)) return undefined;
  const bytes = Number(footer.readBigUInt64LE(8));
  return { bytes, digest: footer.toString('hex', 16, 48) };
}

/** Computes the file offsets of the chunks and the footer. */
export class ChunkOffsets {
  readonly #headerBytes: number;
  readonly chunkBytes: number;
  readonly compression: Compression;

  constructor(headerBytes: number, { chunkBytes, compression }: SnapshotHeader) {
    this.#headerBytes = headerBytes;
    this.chunkBytes = chunkBytes;
    this.compression = compression;
  }

  chunkNumberAt(contentOffset: number): number {
    return Math.floor(contentOffset / this.chunkBytes);
  }

  /** The file offset of the chunk's prefix. */
  chunkOffset(chunkNumber: number): number {
    return this.#headerBytes + chunkNumber * (chunkPrefixBytes + this.chunkBytes);
  }

  /** The chunk's size in the file, with its prefix. `contentBytes` is the total of all chunks. */
  chunkLength(chunkNumber: number, contentBytes: number): number {
    return (
      chunkPrefixBytes + Math.min(this.chunkBytes, contentBytes - chunkNumber * this.chunkBytes)
    );
  }

  footerOffset(contentBytes: number): number {
    const fullChunks = this.chunkNumberAt(contentBytes);
    const tailBytes = contentBytes - fullChunks * this.chunkBytes;
    return this.chunkOffset(fullChunks) + (tailBytes === 0 ? 0 : chunkPrefixBytes + tailBytes);
  }
}

export function toSnapshotMeta(
  descriptor: SnapshotDescriptor,
  footer: SnapshotFooter,
): SnapshotMeta {
  return { ...descriptor, bytes: footer.bytes, digest: footer.digest };
}
