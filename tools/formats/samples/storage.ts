/** Samples of what the logs and the snapshot store write. */
import { basename } from 'node:path';
import { encodeImageHeader } from '@rsl/core/src/application/image.ts';
import { sealBatch } from '@rsl/core/src/codec/batch.ts';
import { encodeQuotas, keyOfName } from '@rsl/core/src/codec/due-quotas.ts';
import {
  type GroupRelease,
  initialGroupSettings,
  releaseStampOf,
} from '@rsl/core/src/codec/group-settings.ts';
import * as memberships from '@rsl/core/src/codec/membership-codec.ts';
import { encodeOutcomes } from '@rsl/core/src/codec/recorded-outcomes.ts';
import { encodeSubBatch } from '@rsl/core/src/codec/sub-batch.ts';
import { noOp } from '@rsl/core/src/paxos/value.ts';
import type { LogRecord } from '@rsl/core/src/protocol.ts';
import { type Control, encodeControl } from '@rsl/core/src/sessions/control.ts';
import { SessionTable } from '@rsl/core/src/sessions/session-table.ts';
import * as directory from '@rsl/log-file/src/format/directory.ts';
import { encodeEndMarker } from '@rsl/log-file/src/format/end-marker.ts';
import * as file from '@rsl/log-file/src/format/record.ts';
import * as segments from '@rsl/log-file/src/format/segment-header.ts';
import { generateOwnerStoreId } from '@rsl/log-file/src/shared/owner-store-id.ts';
import { encodeIdentity } from '@rsl/log-nvm/src/identity.ts';
import { layout } from '@rsl/log-nvm/src/layout.ts';
import * as nvm from '@rsl/log-nvm/src/record.ts';
import * as snapshots from '@rsl/snapshot/src/store/file-format.ts';
import * as names from '@rsl/snapshot/src/store/file-names.ts';
import { byteViewOf } from '@rsl/storage';
import * as stored from '../../fuzz/stored-records.ts';
import { withoutTrailingZeros } from '../archive.ts';
import { mapValues, type Samples, samplesOf } from './sample.ts';

const { ballot, membership, store, successor } = stored;
const fileId = { device: 2n ** 60n + 1n, inode: 2n, birthNs: 3n };
const votes = { through: 2 ** 40, ballot };
const trim = (bytes: Uint8Array): Buffer => withoutTrailingZeros(Buffer.from(bytes));

type ByKind<T extends { readonly kind: string }> = Record<T['kind'], T>;

function recordOf(kind: LogRecord['kind']): LogRecord {
  const record = stored.metadataRecords.find((candidate) => candidate.kind === kind);
  if (record === undefined) throw new Error(`there is no sample of a ${kind} record`);
  return record;
}

/** The types of these tables require a sample for each new kind. */
const logRecords: ByKind<LogRecord> = {
  promise: recordOf('promise'),
  vote: stored.vote(5),
  decided: stored.decided(6),
  'decided-through': recordOf('decided-through'),
  outcomes: encodeOutcomes(3, { last: 9, checksums: [4, 5], jsRuntime: 'Node 20' }, 8),
  configuration: { kind: 'configuration', membership: { ...membership, cookie: 'blue' } },
  creation: recordOf('creation'),
  start: recordOf('start'),
  'store-versions': recordOf('store-versions'),
  lease: recordOf('lease'),
  'skipped-slots': recordOf('skipped-slots'),
  divergence: recordOf('divergence'),
};

const owner = { group: 'g', replica: 3, store, firstSlot: 7, position: 12, copied: true };
const fileRecords: ByKind<file.FileRecord> = {
  ...logRecords,
  owner: { kind: 'owner', owner },
  'owner-deleted': { kind: 'owner-deleted' },
  'first-slot': { kind: 'first-slot', slot: 7 },
  'lost-vote': { kind: 'lost-vote', slot: 6, ballot },
  'lost-decided': { kind: 'lost-decided', slot: 8 },
  'lost-tail': { kind: 'lost-tail', ...votes },
};

const key = { slot: 2 ** 33 + 6, offset: 7 };
const release = { number: 4, slot: 2 ** 33, id: 'ab'.repeat(8), failedId: 'cd'.repeat(8) };
const controls: ByKind<Control> = {
  open: { kind: 'open', ttlMs: 30_000, owner: 'ada' },
  close: { kind: 'close', key },
  'keep-alive': { kind: 'keep-alive', key, acknowledged: 9 },
  settings: { kind: 'settings', settings: initialGroupSettings },
  'reset-time': { kind: 'reset-time' },
  switch: { kind: 'switch', number: 3, id: release.id, version: 2, migratesFrom: 'ef'.repeat(8) },
};

const segmentHeader: segments.SegmentHeader = {
  sequence: 2,
  store,
  salt: 0x0403_0201,
  writeBytesMax: 8_192,
  size: 65_536,
  firstWriteGroupNumber: 5,
  previousEnd: 12_288,
  followsLostTail: true,
  discardedThrough: 6,
  fileId,
};

function encodeFileRecord(record: file.FileRecord): Uint8Array {
  const group = file.buildWriteGroup([record], /* owner */ 9, /* relocated */ true);
  const memory = byteViewOf(new Uint8Array(group.bytes));
  const synced = { syncedSegment: 2, syncedOffset: 4_096, oldestNeededSegment: 1 };
  const fields = { number: 5, firstSlot: 3, isCarryOver: true, offset: 8_192, ...synced };
  file.encodeWriteGroup(memory, 0, group, fields);
  file.sealWriteGroup(memory, 0, group.bytes, segments.checksumSeedOf(segmentHeader));
  return memory.bytes;
}

function fileLogSamples(): Samples {
  const identity = { format: segments.formatVersion, group: 'g', replica: 3, store };
  const records = new Map([[9, [fileRecords.promise, fileRecords['lost-tail']]]]);
  const marker = { store, position: 5, firstSlot: 3, oldestNeededSegment: 2, records };
  return samplesOf('file log', {
    identity: directory.encodeIdentity({ ...identity, formerly: [] }),
    'full identity': directory.encodeIdentity({ ...identity, formerly: [store], successor }),
    'segment header': trim(segments.encodeSegmentHeader(segmentHeader)),
    'end marker': trim(encodeEndMarker(marker, fileId)),
    'owner store ID': generateOwnerStoreId(store, 'g', { nextInt: () => 1 }),
    'file names': [directory.segmentFile, directory.spareFile, directory.tempFile]
      .map((pathOf) => basename(pathOf('.', 1)))
      .join(),
    'other divergences': (['values', 'outcomes', undefined] as const).map((subject) =>
      encodeFileRecord({
        kind: 'divergence',
        difference: subject && { suspectAfter: 1, slot: 2, subject, isOutvoted: true },
      }),
    ),
    ...mapValues(fileRecords, encodeFileRecord),
  });
}

function encodeNvmRecord(record: LogRecord): Buffer {
  const packed = nvm.packRecords([record]);
  const bytes = Buffer.alloc(packed.bytes);
  nvm.writePackedRecords(byteViewOf(bytes), 0, packed);
  return bytes;
}

/** The bytes that the addon writes are in packages/log-nvm/test/format.test.ts. */
function nvmLogSamples(): Samples {
  const records = encodeNvmRecord(logRecords.promise).toString('base64');
  const ids = { group: 'g', replica: 3, store, positionAtIdChange: 64, decidedAtIdChange: 2 };
  const losses = { gaps: [{ from: 128, to: 256, records }], lostTail: votes };
  const end = { position: 512, votes, records };
  return {
    ...samplesOf('NVM layout', mapValues(layout, String)),
    ...samplesOf('NVM log', {
      identity: encodeIdentity({ ...ids, origin: fileId, end, ...losses, successor }),
      'identity with counts': encodeIdentity({ ...ids, origin: fileId, shutdownCounts: { a: 3 } }),
      ...mapValues(logRecords, encodeNvmRecord),
    }),
  };
}

const encodeSettings = (groupRelease: GroupRelease): Uint8Array =>
  encodeControl({ kind: 'settings', settings: { ...initialGroupSettings, release: groupRelease } });

function slotValueSamples(): Samples {
  const { initialState, members } = membership;
  const origin = { origin: 2, runId: 3, firstSequence: 4, version: 5 };
  const subBatches = (['exclusive', 'last'] as const).map((placement) =>
    encodeSubBatch({ ...origin, placement }, [Uint8Array.of(6)]),
  );
  const quotas = encodeQuotas([{ key: keyOfName('expire'), quota: 258 }], 4);
  return {
    ...samplesOf('slot value', {
      batch: sealBatch(1_700_000_000_123, ballot, subBatches, 250, true).bytes,
      'batch with quotas': sealBatch(1, ballot, subBatches, 250, false, undefined, quotas).bytes,
      stop: memberships.createStopValue({ members, nextLeader: 1, cookie: 'blue' }).bytes,
      'no-op': noOp.bytes,
    }),
    ...samplesOf('control', mapValues(controls, encodeControl)),
    ...samplesOf('settings', {
      'failed release': encodeSettings(release),
      'after a migration': encodeSettings({
        ...release,
        failedMemoryBytesMax: 2 ** 34,
        migration: { slot: 2 ** 32, leaderTimeMs: 2 ** 35, previousId: 'ef'.repeat(8) },
      }),
      'no active release': encodeSettings({ ...release, id: undefined }),
      'release stamp': releaseStampOf({ ...initialGroupSettings, release }),
    }),
    ...samplesOf('membership', {
      'group ID': memberships.groupIdOf('g', members, initialState),
      fingerprint: memberships.fingerprintOf(membership),
    }),
  };
}

/** Whole snapshots are in the other fixtures, which a test loads and saves again. */
function snapshotSamples(): Samples {
  const descriptor = { slot: 9, layout: 1, membership };
  const header = { group: 'g', chunkBytes: 512, compression: 'deflate', descriptor } as const;
  const meta = { ...descriptor, bytes: 1, digest: successor.digest };
  const state = { slot: 9, timeMs: 7, highestBatchBallot: ballot, sessions: new SessionTable() };
  return samplesOf('snapshot file', {
    'compressed header': trim(snapshots.encodeHeader(header)),
    'third chunk': snapshots.encodeChunkPrefix(2, Uint8Array.of(1, 2, 3)),
    'bare image': encodeImageHeader({
      ...state,
      settings: initialGroupSettings,
      checksums: undefined,
    }),
    'file names': [
      names.copyPath('.', meta),
      names.draftPath('.', 1),
      names.quarantineFileName,
    ].join(),
  });
}

export const storageSamples = (): Samples => ({
  ...fileLogSamples(),
  ...nvmLogSamples(),
  ...slotValueSamples(),
  ...snapshotSamples(),
});
