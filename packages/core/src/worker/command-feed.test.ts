/** Tests what CommandFeed writes to the ring, and when it holds commands back. */
import { expect, test } from 'vitest';
import { initialGroupSettings } from '../codec/group-settings.ts';
import { DigestMachine } from '@rsl/testing';
import { sealBatch } from '../codec/batch.ts';
import { LocalApplication } from '../application/local-application.ts';
import { createInstrumentation } from '../metrics/instrumentation.ts';
import { defaultLimits, defaultSlowThresholds, defaultTimings, type Limits } from '../limits.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { Clock } from '../ports/clock.ts';
import { silentLogger } from '../system/silent-logger.ts';
import { SharedStatusReader, allocateSharedStatus, SharedStatusWriter } from './shared-status.ts';
import { fakeEngine } from '../../test/fake-engine.ts';
import { CommandFeed } from './command-feed.ts';
import { decodeNumber, decodeProgress, decodeSubBatchRecord } from './ring-records.ts';
import { RingReader, allocateRing, RingWriter } from './ring.ts';
import { StagedSubBatches, StagingCredit } from './staged-sub-batches.ts';
import {
  cancelReadRecordKind,
  progressRecordKind,
  readRecordKind,
  subBatchRecordKind,
} from './messages.ts';

const clock: Clock = { nowMs: () => 0, wallMs: () => 0, everyMs: () => () => {}, defer() {} };
const ballot = (round: number): Ballot => ({ configuration: 1, round, proposer: 1 });
const ignoreResults = { result() {}, error() {} };

function createFixture(overrides: Partial<Limits> = {}) {
  const limits = { ...defaultLimits, batchCommandsMax: 2, ...overrides };
  const memory = allocateRing(4_096);
  const statusMemory = allocateSharedStatus(3);
  const creditMemory = new SharedArrayBuffer(4);
  const timings = defaultTimings;
  const application = new LocalApplication(
    {
      group: 'tested',
      self: 1,
      runId: 7,
      limits,
      skip: new Set(),
      clock,
      logger: silentLogger,
      stateMachine: new DigestMachine(),
      metrics: createInstrumentation(
        { slow: defaultSlowThresholds, limits, timings },
        clock,
        silentLogger,
      ).metrics,
      emit: () => undefined,
    },
    fakeEngine,
  );
  const ring = new RingWriter(memory, () => undefined);
  const credit = new StagingCredit(creditMemory, limits.stagedBytesMax);
  const options = {
    application,
    ring,
    sharedStatus: new SharedStatusReader(statusMemory),
    credit,
    limits,
    clock,
  };
  const feed = new CommandFeed(options);
  const staged = new StagedSubBatches(7, creditMemory);
  const reader = new RingReader(memory);
  const statusWriter = new SharedStatusWriter(statusMemory);
  return {
    application,
    feed,
    staged,
    setLeader: (round: number) =>
      statusWriter.writeLeaderInfo({ ballot: ballot(round), isBlockedByFullLog: false }),
    propose: (bytes: number) =>
      application.scheduler.propose([new Uint8Array(bytes)], ignoreResults, 1e9),
    /** Drains the ring as the engine would, and describes each record. */
    drain: (): string[] => {
      const records: string[] = [];
      while (
        reader.read((kind, bytes) => {
          if (kind === subBatchRecordKind) {
            const { ballot: subBatchBallot, subBatch } = decodeSubBatchRecord(bytes);
            staged.add(subBatchBallot, subBatch);
            records.push(`commands in ${subBatchBallot.round}`);
          } else if (kind === progressRecordKind)
            records.push(`executed ${decodeProgress(bytes, initialGroupSettings).executedThrough}`);
          else if (kind === readRecordKind) records.push(`read ${decodeNumber(bytes)}`);
          else if (kind === cancelReadRecordKind) records.push(`cancel ${decodeNumber(bytes)}`);
        })
      );
      return records;
    },
  };
}

const batch = (round: number) => sealBatch(0, ballot(round), []);

test('binds commands to the current leader and holds them while there is none', () => {
  const { application, feed, setLeader, propose, drain } = createFixture();
  propose(1);
  feed.pump();
  expect(drain()).toEqual([]);
  expect(application.commands.pending.queuedCount).toBe(1);
  setLeader(1);
  feed.pump();
  setLeader(2);
  propose(1);
  feed.pump();
  expect(drain()).toEqual(['commands in 1', 'commands in 2']);
});

test('resends a command to the next leader only once it can no longer execute', () => {
  const { application, feed, setLeader, propose, drain } = createFixture();
  setLeader(1);
  propose(1);
  feed.pump();
  setLeader(2);
  feed.pump();
  expect(drain()).toEqual(['commands in 1']);
  // A batch from a higher ballot proves that the first attempt will never execute.
  application.execute(1, batch(2));
  feed.pump();
  expect(drain()).toEqual(['executed 1', 'commands in 2']);
});

test('reports the progress of several slots in one record', () => {
  const { application, feed, drain } = createFixture();
  application.execute(1, batch(1));
  application.execute(2, batch(1));
  feed.pump();
  feed.pump();
  expect(drain()).toEqual(['executed 2']);
});

test('sends no more than the staging limit and keeps the rest queued', () => {
  const { application, feed, setLeader, propose, staged, drain } = createFixture({
    stagedBytesMax: 1_000,
  });
  setLeader(1);
  for (let i = 0; i < 10; i += 1) propose(400);
  feed.pump();
  expect(drain()).toHaveLength(3);
  expect(application.commands.pending.queuedCount).toBe(7);
  feed.pump();
  expect(drain()).toEqual([]);
  staged.takeSubBatches(ballot(1), 1, 1);
  feed.pump();
  expect(drain()).toHaveLength(1);
});

test('does not lose sub-batches that do not fit in the ring', () => {
  const { feed, setLeader, propose, drain } = createFixture();
  setLeader(1);
  for (let i = 0; i < 5; i += 1) propose(1_000);
  let records: string[] = [];
  for (let turns = 0; turns < 10; turns += 1) {
    feed.pump();
    records = [...records, ...drain()];
  }
  expect(records).toHaveLength(5);
});

test('completes a fragmented command even if nothing follows it', () => {
  const { feed, setLeader, propose, drain } = createFixture();
  setLeader(1);
  propose(10_000);
  let records: string[] = [];
  for (let turns = 0; turns < 10; turns += 1) {
    feed.pump();
    records = [...records, ...drain()];
  }
  expect(records).toEqual(['commands in 1']);
});

test('combines concurrent reads into one and forwards its cancellation', async () => {
  const { application, feed, drain } = createFixture();
  const reads = [1, 2].map(async () => application.scheduler.barrier('linearizable', 1e9, {}));
  feed.pump();
  feed.cancelReads([1]);
  feed.pump();
  expect(drain()).toEqual(['read 1', 'cancel 1']);
  application.onReadReady(1);
  expect(await Promise.all(reads)).toEqual([0, 0]);
});
