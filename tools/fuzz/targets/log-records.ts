/**
 * The records of every log store, and what the NVM log decodes in JavaScript: its identity, its
 * metadata area and its ring. The native addon verifies all checksums, so these inputs have none.
 */
import { deepStrictEqual } from 'node:assert';
import * as recorded from '@rsl/core/src/codec/recorded-outcomes.ts';
import type { LogRecord } from '@rsl/core/src/protocol.ts';
import { decodeIdentity, encodeIdentity } from '@rsl/log-nvm/src/identity.ts';
import type { NvmIdentity } from '@rsl/log-nvm/src/identity.ts';
import { inspectRing } from '@rsl/log-nvm/src/inspect-ring.ts';
import * as areas from '@rsl/log-nvm/src/metadata-area.ts';
import type { NativeLog } from '@rsl/log-nvm/src/native-log.ts';
import * as nvm from '@rsl/log-nvm/src/record.ts';
import { readRing } from '@rsl/log-nvm/src/ring-state.ts';
import { byteViewOf, unknownFileId } from '@rsl/storage';
import { ballot, decided, joinParts, metadataRecords, resized } from '../stored-records.ts';
import { outcomes, splitParts, store, successor, vote } from '../stored-records.ts';
import { assertRoundTrip, type Decoder, type FuzzTarget, hasCode, oneOf } from '../target.ts';

const lineBytes = nvm.recordBytesOf(0);

function encodeRecords(records: readonly LogRecord[]): Buffer {
  const packed = nvm.packRecords(records);
  const bytes = Buffer.alloc(packed.bytes);
  nvm.writePackedRecords(byteViewOf(bytes), 0, packed);
  return bytes;
}

const restored = encodeRecords(metadataRecords.slice(0, 1)).toString('base64');
const votes = { through: 3, ballot };
const plainIdentity: NvmIdentity = {
  group: 'test',
  replica: 1,
  store,
  origin: unknownFileId,
  positionAtIdChange: 0,
  decidedAtIdChange: 0,
};
const fullIdentity: NvmIdentity = {
  ...plainIdentity,
  positionAtIdChange: 256,
  decidedAtIdChange: 1,
  lostTail: votes,
  shutdownCounts: { '8089-a2-1837-00000bb3': 2 },
  successor,
  end: { position: 512, votes, records: restored },
  gaps: [{ from: 128, to: 256, records: restored }],
};

/** One record. Its value is the rest of the input, so that the fuzzer can change its length. */
const record: Decoder = {
  seeds: () =>
    [...metadataRecords, vote(1), decided(2)].map((sample) => {
      const bytes = encodeRecords([sample]);
      return bytes.subarray(0, lineBytes + nvm.readRecordHeader(byteViewOf(bytes), 0).length);
    }),
  run(input, measure) {
    const decode = (bytes: Uint8Array, changes = {}) => {
      const memory = byteViewOf(bytes);
      return nvm.readRecord(memory, { ...nvm.readRecordHeader(memory, 0), ...changes });
    };
    const bytes = resized(input, Math.max(input.length, lineBytes));
    const decoded = measure(() => decode(bytes, { length: bytes.length - lineBytes }));
    if (decoded !== undefined) assertRoundTrip(decoded, (one) => encodeRecords([one]), decode);
  },
};

const identity: Decoder = {
  seeds: () => [plainIdentity, fullIdentity].map(encodeIdentity),
  run(input, measure) {
    const decoded = measure(() => decodeIdentity(input));
    if (decoded !== undefined) assertRoundTrip(decoded, encodeIdentity, decodeIdentity);
  },
};

/** Stands in for the addon, which copies whole records and returns 0 at a corrupt header. */
function nativeLogOf(area: Uint8Array, ring: Uint8Array): NativeLog {
  const memory = byteViewOf(ring);
  const native: Pick<NativeLog, 'readRetainedArea' | 'readState' | 'scan'> = {
    readRetainedArea: () => area,
    readState: () => ({
      head: 0,
      tail: ring.length,
      firstSlot: 1,
      ringBytes: 2 ** 20,
      formatVersion: 1,
    }),
    scan(from, to, into) {
      const header = nvm.readHeaderWithin(memory, from);
      const bytes = header === undefined ? Infinity : nvm.recordBytesOf(header.length);
      if (from + bytes > to) return 0;
      into.set(ring.subarray(from, from + bytes));
      return bytes;
    },
  };
  return native as NativeLog;
}

/** The metadata area and the ring. Inspection must agree with recovery. */
const log: Decoder = {
  seeds: () =>
    [plainIdentity, fullIdentity].map((sample) =>
      joinParts([
        areas.encodeMetadataArea(sample, metadataRecords.slice(0, 2)),
        encodeRecords([
          vote(1),
          vote(2),
          decided(2),
          ...metadataRecords.slice(3, 7),
          outcomes,
          vote(3),
        ]),
      ]),
    ),
  async run(input, measure) {
    const [area = Buffer.of(), ring = Buffer.of()] = splitParts(input);
    const native = nativeLogOf(area, ring);
    const path = import.meta.filename; // Inspection compares the identity with some file's inode.
    const { stores } = await measure(() => inspectRing(path, native, {}));
    const state = measure(() => readRing(path, native, areas.readMetadataArea(native, path)));
    deepStrictEqual(stores[0]?.promise, state.acceptor.metadata.promise);
  },
};

/** The contents of an `outcomes` record. The collector ignores a malformed one. */
const outcomeRun: Decoder = {
  seeds: () => [
    recorded.encodeOutcomes(1, { last: 1_025, checksums: [5, 6, 7], jsRuntime: 'Node' }, 0).bytes,
  ],
  run(bytes, measure) {
    const collector = new recorded.OutcomeCollector();
    const { generation, pages, through } = measure(() => {
      collector.add({ kind: 'outcomes', slot: Number.MAX_SAFE_INTEGER, bytes });
      return collector.outcomes;
    });
    if (through === 0) return deepStrictEqual([generation, pages.size], [0, 0]);
    const last = Number(Buffer.from(bytes).readBigUInt64LE(4));
    const textEnd = 13 + (bytes[12] ?? 0);
    const jsRuntime = Buffer.from(bytes).toString('latin1', 13, textEnd);
    const count = (bytes.length - textEnd) / 4;
    const found = collector.outcomes;
    const checksums = Array.from({ length: count }, (_, i) =>
      recorded.recordedChecksumOf(found, last - count + 1 + i),
    );
    const again = recorded.encodeOutcomes(generation, { last, checksums, jsRuntime }, 0);
    deepStrictEqual(Buffer.from(again.bytes), Buffer.from(bytes));
  },
};

const nvmFiles = 'identity inspect-ring metadata-area record ring-state scan';
const storageFiles = 'record divergence skipped-slots store-versions';

export const target: FuzzTarget = {
  files: [
    ...nvmFiles.split(' ').map((name) => `packages/log-nvm/src/${name}.ts`),
    ...storageFiles.split(' ').map((name) => `packages/storage/src/${name}-codec.ts`),
    'packages/storage/src/json-fields.ts',
    'packages/core/src/codec/recorded-outcomes.ts',
  ],
  isRefusal: hasCode('RSL_LOG_CORRUPT'),
  ...oneOf(record, identity, log, outcomeRun),
};
