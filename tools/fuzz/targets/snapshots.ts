/**
 * The three layers of a snapshot: its file, the image with the client sessions, and the keyspace of
 * rsl-server. The body of an image is otherwise the state of a machine, which has its own target.
 */
import { deepStrictEqual, strictEqual } from 'node:assert';
import { createHash } from 'node:crypto';
import { crc32, deflateRawSync } from 'node:zlib';
import * as images from '@rsl/core/src/application/image.ts';
import { initialGroupSettings } from '@rsl/core/src/codec/group-settings.ts';
import { SessionTable } from '@rsl/core/src/sessions/session-table.ts';
import { parseWaitingCommand } from '@rsl/server/src/bundle/waiter-executor.ts';
import { MalformedError } from '@rsl/server/src/encoding.ts';
import { loadKeyspace } from '@rsl/server/src/state/load.ts';
import { saveKeyspace, snapshotEntryKinds } from '@rsl/server/src/state/save.ts';
import * as format from '@rsl/snapshot/src/store/file-format.ts';
import type { OpenFile } from '@rsl/snapshot/src/store/file-system.ts';
import { isReadable, readMetadata } from '@rsl/snapshot/src/store/read-metadata.ts';
import { FileSnapshotReader } from '@rsl/snapshot/src/store/snapshot-reader.ts';
import { streamContent } from '@rsl/snapshot/src/stream-content.ts';
import { ballot, bufferOf, joinParts, membership, repairChecksum } from '../stored-records.ts';
import { resized, splitParts } from '../stored-records.ts';
import { type Decoder, type FuzzTarget, hasCode, oneOf } from '../target.ts';

const digestOf = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');

/** Yields `bytes` in two chunks, so that a decoder has to join them. */
async function* inChunks(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes.subarray(0, bytes.length >> 1);
  yield bytes.subarray(bytes.length >> 1);
}

function withLength(bytes: Uint8Array): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32LE(bytes.length);
  return Buffer.concat([length, bytes]);
}

function fileOf(bytes: Uint8Array): OpenFile {
  const file: Pick<OpenFile, 'close' | 'length' | 'read'> = {
    close: async () => {},
    length: async () => bytes.length,
    async read(parts, position) {
      let at = position;
      for (const part of parts) at += bufferOf(bytes.subarray(at)).copy(part);
      return at - position;
    },
  };
  return file as OpenFile;
}

const chunkBytes = 512;
const chunkStride = format.chunkPrefixBytes + chunkBytes;

/** Builds a file from the JSON of its header, its chunks and its footer. */
function toFile([json = Buffer.of(), chunks = Buffer.of(), end = Buffer.of()]: Buffer[]): Buffer {
  const prefix = Buffer.concat([Buffer.from('RSLSNAP1'), withLength(json).subarray(0, 4)], 16);
  prefix.writeUInt32LE(crc32(json), 12);
  const header = Buffer.concat([prefix, json], format.decodeHeaderLength(prefix));
  for (let at = 0; at + format.chunkPrefixBytes <= chunks.length; at += chunkStride) {
    const stored = chunks.subarray(at + 8, at + 8 + chunks.readUInt32LE(at));
    const chunkPrefix = bufferOf(format.encodeChunkPrefix(at / chunkStride, stored));
    repairChecksum(chunks, at + 4, chunkPrefix.readUInt32LE(4));
  }
  const footer = resized(end, format.footerBytes);
  repairChecksum(footer, 48, crc32(header));
  repairChecksum(footer, 52, crc32(footer.subarray(0, 52)));
  return Buffer.concat([header, chunks, footer]);
}

function encodeFileSample(compression: format.Compression): Uint8Array {
  const descriptor = { slot: 9, layout: 1, membership };
  const header = bufferOf(format.encodeHeader({ group: 'g', chunkBytes, compression, descriptor }));
  const content = Buffer.alloc(chunkBytes + 40, 'content');
  const chunks = [content.subarray(0, chunkBytes), content.subarray(chunkBytes)].map((chunk, i) => {
    const stored = compression === 'deflate' ? deflateRawSync(chunk) : chunk;
    return Buffer.concat([format.encodeChunkPrefix(i, stored), resized(stored, chunk.length)]);
  });
  return joinParts([
    header.subarray(format.headerPrefixBytes, format.headerPrefixBytes + header.readUInt32LE(8)),
    Buffer.concat(chunks),
    format.encodeFooter(header, { bytes: content.length, digest: digestOf(content) }),
  ]);
}

const file: Decoder = {
  seeds: () => [encodeFileSample('none'), encodeFileSample('deflate')],
  async run(input, measure) {
    const bytes = toFile(splitParts(input));
    const info = await measure(() => readMetadata(fileOf(bytes), 'snapshot'));
    if (!isReadable(info)) return;
    deepStrictEqual(format.decodeHeader(format.encodeHeader(info.header)), info.header);
    const reader = new FileSnapshotReader('file', info.meta, fileOf(bytes), info.offsets, () => {});
    await measure(() => reader.verify());
    const content: Uint8Array[] = [];
    for await (const chunk of streamContent(reader)) content.push(chunk);
    strictEqual(digestOf(Buffer.concat(content)), info.meta.digest);
  },
};

function encodeImageSample(): Uint8Array {
  const sessions = new SessionTable();
  for (const slot of [1, 2, 3]) {
    const session = sessions.open({ slot, offset: 0 }, 5_000, slot === 3 ? undefined : 'user');
    if (session === undefined || slot === 3) continue;
    for (const sequence of [1, 3, 4_000]) {
      session.begin(sequence);
      if (sequence !== 3)
        sessions.retain(session, {
          firstSequence: sequence,
          bytes: Uint8Array.of(slot),
          ends: [1],
        });
    }
  }
  const state = { sessions, settings: initialGroupSettings, checksums: { values: 1, outcomes: 2 } };
  return images.encodeImageHeader({ slot: 9, timeMs: 7, highestBatchBallot: ballot, ...state });
}

const readImage = (bytes: Uint8Array) => new images.ImageReader(inChunks(bytes)).readHeader();

const image: Decoder = {
  seeds: () => [encodeImageSample()],
  async run(input, measure) {
    const bytes = resized(input, Math.max(input.length, 8));
    // The length is repaired like a checksum, so that the fuzzer can add sessions.
    repairChecksum(bytes, 0, bytes.length - 8);
    repairChecksum(bytes, 4, crc32(bytes.subarray(8)));
    const encoded = images.encodeImageHeader(await measure(() => readImage(bytes)));
    deepStrictEqual(images.encodeImageHeader(await readImage(encoded)), encoded);
  },
};

/** Encodes numbers below 128, and short strings, as the keyspace does. */
const fields = (...values: (number | string)[]): Buffer =>
  Buffer.from(values.flatMap((v) => (typeof v === 'number' ? v : [v.length, ...Buffer.from(v)])));

const { end, hash, list, removedKeys, set, string, zset } = snapshotEntryKinds;
const keyspaceBlocks = [
  fields(1, 9, 0, 9, /* keys */ 5, 99, 0, 0),
  fields(string, 's', 1, 20, 'text', list, 'l', 2, 0, 2, 'a'),
  fields('b', hash, 'h', 3, 0, 1, 'field', 'value', set, 't', 4, 0, 2, 'a', 'b'),
  fields(zset, 'z', 5, 0, 2, 'a', '1.5', 'b', '-Infinity', removedKeys, 1, 1, 7, 2, 1, 8, 3),
  fields(/* event flags */ 14, 3, /* subscriptions */ 15, 1, 'token', 1, 30, 2, 'cx', 1, 'p*', 2),
  fields(/* a script */ 17, 0, 'a'.repeat(40), 'return 1', /* evicted */ 18),
  fields(/* compiled */ 19, 'a'.repeat(40), 'return 1', 99, 9),
  fields(/* a server */ 30, 1, 7, 1, 0, 0, end, 5),
];

const load = (bytes: Uint8Array) => loadKeyspace(inChunks(bytes), () => {}, parseWaitingCommand);

/** Each part of an input is a block. */
const keyspace: Decoder = {
  seeds: () => [joinParts(keyspaceBlocks)],
  async run(input, measure) {
    const bytes = Buffer.concat(splitParts(input).map(withLength));
    const loaded = await measure(() => load(bytes));
    const saved = Buffer.concat([...saveKeyspace(loaded, loaded.groupVersion)]);
    const savedAgain = saveKeyspace(await load(saved), loaded.groupVersion);
    deepStrictEqual(Buffer.concat([...savedAgain]), saved);
  },
};

const hasRefusalCode = hasCode('RSL_SNAPSHOT_CORRUPT', 'RSL_FRAME_INVALID', 'RSL_INCOMPATIBLE');
const storeFiles = 'chunks file-format read-metadata snapshot-reader';

export const target: FuzzTarget = {
  files: [
    ...storeFiles.split(' ').map((name) => `packages/snapshot/src/store/${name}.ts`),
    'packages/core/src/application/image.ts',
    'packages/core/src/sessions/session-table-codec.ts',
    'apps/server/src/state/load.ts',
    'apps/server/src/state/watch/removed-keys.ts',
    'apps/server/src/state/pubsub/pubsub-state.ts',
  ],
  isRefusal: (error) => error instanceof MalformedError || hasRefusalCode(error),
  ...oneOf(file, image, keyspace),
};
