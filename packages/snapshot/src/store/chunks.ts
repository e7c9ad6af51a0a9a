/** Chunks with their content: as it is, or deflated. */
import { promisify } from 'node:util';
import { deflateRaw, inflateRaw } from 'node:zlib';
import type { OpenFile } from './file-system.ts';
import {
  chunkPrefixBytes,
  decodeChunk,
  encodeChunkPrefix,
  type ChunkOffsets,
} from './file-format.ts';

/** The fastest: a save has others beside it. */
const level = 1;

/**
 * Writes chunks that lie one behind the other, `first` and those that follow, prefixes in front.
 * What a deflated one does not need of its place is a hole, which takes no room on the medium.
 */
export async function writeChunks(
  file: OpenFile,
  places: ChunkOffsets,
  first: number,
  chunks: Uint8Array,
): Promise<void> {
  const place = places.chunkOffset(first);
  if (places.compression === 'none') return file.write([chunks], place);
  const room = chunkPrefixBytes + places.chunkBytes;
  const contents: Uint8Array[] = [];
  for (let at = 0; at < chunks.length; at += room) {
    contents.push(chunks.subarray(at + chunkPrefixBytes, at + room));
  }
  for (const [i, stored] of (await Promise.all(contents.map(deflated))).entries()) {
    await file.write([encodeChunkPrefix(first + i, stored), stored], place + i * room);
  }
}

/** As it is if that is no longer. */
async function deflated(content: Uint8Array): Promise<Uint8Array> {
  const stored = await promisify(deflateRaw)(content, { level });
  return stored.length < content.length ? stored : content;
}

/**
 * Verified content of chunk `number`, of so many bytes in all; undefined if what is there is no
 * such chunk. It may lie in `memory`, if that has the content's length; else it is nobody else's.
 */
export async function readChunk(
  file: OpenFile,
  places: ChunkOffsets,
  { bytes, number }: { readonly number: number; readonly bytes: number },
  memory?: Uint8Array,
): Promise<Uint8Array | undefined> {
  const contentBytes = places.chunkLength(number, bytes) - chunkPrefixBytes;
  const prefix = new Uint8Array(chunkPrefixBytes);
  const room = memory?.length === contentBytes ? memory : unwritten(contentBytes);
  const restBytes =
    (await file.read([prefix, room], places.chunkOffset(number))) - chunkPrefixBytes;
  const stored = decodeChunk(number, prefix, room.subarray(0, Math.max(0, restBytes)));
  if (stored === undefined || stored.length === contentBytes) return stored;
  return places.compression === 'deflate' ? inflated(stored, contentBytes) : undefined;
}

/** Not zeros: nobody gets it unless all is written over. No Buffer: its `slice` makes no copy. */
const unwritten = (bytes: number): Uint8Array =>
  new Uint8Array(Buffer.allocUnsafeSlow(bytes).buffer, 0, bytes);

async function inflated(stored: Uint8Array, bytes: number): Promise<Uint8Array | undefined> {
  try {
    const content = await promisify(inflateRaw)(stored, { maxOutputLength: bytes });
    if (content.length !== bytes) return undefined;
    // No Buffer, whose `slice` makes no copy; and no part of zlib's larger one.
    const isAlone = content.buffer.byteLength === bytes;
    return isAlone ? new Uint8Array(content.buffer) : new Uint8Array(content);
  } catch {
    return undefined;
  }
}
