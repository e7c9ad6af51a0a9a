/**
 * Reads and writes the chunks of a snapshot file, with optional compression.
 *
 * Sizes, offsets and digests refer to the uncompressed content. The output of zlib varies between
 * versions, so a digest of compressed bytes could differ between replicas with the same state.
 */
import { promisify } from 'node:util';
import zlib from 'node:zlib';
import type { OpenFile } from './file-system.ts';
import {
  chunkPrefixBytes,
  decodeChunk,
  encodeChunkPrefix,
  type ChunkOffsets,
} from './file-format.ts';

/** The fastest deflate level, because saving a snapshot competes with commands for CPU time. */
const deflateLevel = 1;

/**
 * Writes consecutive chunks. In `chunks`, each chunk is prefixed with its length and checksum.
 * Chunks have fixed offsets, so the space that compression saves becomes a hole in the file.
 */
export async function writeChunks(
  file: OpenFile,
  offsets: ChunkOffsets,
  firstNumber: number,
  chunks: Uint8Array,
): Promise<void> {
  const position = offsets.chunkOffset(firstNumber);
  if (offsets.compression === 'none') return file.write([chunks], position);
  const strideBytes = chunkPrefixBytes + offsets.chunkBytes;
  const contents: Uint8Array[] = [];
  for (let offset = 0; offset < chunks.length; offset += strideBytes) {
    contents.push(chunks.subarray(offset + chunkPrefixBytes, offset + strideBytes));
  }
  for (const [i, stored] of (await Promise.all(contents.map(compress))).entries()) {
    await file.write(
      [encodeChunkPrefix(firstNumber + i, stored), stored],
      position + i * strideBytes,
    );
  }
}

/** Deflates `content`. Returns it unchanged if deflating does not shrink it. */
async function compress(content: Uint8Array): Promise<Uint8Array> {
  const stored = await promisify(zlib.deflateRaw)(content, { level: deflateLevel });
  return stored.length < content.length ? stored : content;
}

/**
 * Reads and verifies chunk `number`. `totalBytes` is the uncompressed length of the snapshot.
 * Returns undefined if the chunk is corrupt. Uses `reusableBuffer` if it has the right length.
 */
export async function readChunk(
  file: OpenFile,
  offsets: ChunkOffsets,
  { number, totalBytes }: { readonly number: number; readonly totalBytes: number },
  reusableBuffer?: Uint8Array,
): Promise<Uint8Array | undefined> {
  const contentBytes = offsets.chunkLength(number, totalBytes) - chunkPrefixBytes;
  const prefix = new Uint8Array(chunkPrefixBytes);
  const buffer =
    reusableBuffer?.length === contentBytes ? reusableBuffer : allocateUninitialized(contentBytes);
  const bytesAfterPrefix =
    (await file.read([prefix, buffer], offsets.chunkOffset(number))) - chunkPrefixBytes;
  const stored = decodeChunk(number, prefix, buffer.subarray(0, Math.max(0, bytesAfterPrefix)));
  if (stored === undefined || stored.length === contentBytes) return stored;
  return offsets.compression === 'deflate' ? decompress(stored, contentBytes) : undefined;
}

/**
 * Allocates without zero-filling. Returns a plain Uint8Array, because callers expect `slice` to
 * copy, and a Buffer's `slice` does not.
 */
const allocateUninitialized = (bytes: number): Uint8Array =>
  new Uint8Array(Buffer.allocUnsafeSlow(bytes).buffer, 0, bytes);

async function decompress(stored: Uint8Array, bytes: number): Promise<Uint8Array | undefined> {
  try {
    const content = await promisify(zlib.inflateRaw)(stored, { maxOutputLength: bytes });
    if (content.length !== bytes) return undefined;
    // Convert the Buffer to a plain Uint8Array that does not share memory with other data.
    const ownsBuffer = content.buffer.byteLength === bytes;
    return ownsBuffer ? new Uint8Array(content.buffer) : new Uint8Array(content);
  } catch {
    return undefined;
  }
}
