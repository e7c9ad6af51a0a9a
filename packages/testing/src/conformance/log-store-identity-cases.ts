/**
 * LogStore conformance cases for the store ID (a random ID that a log gets when it is created), the
 * log's `position` (which grows with each write), and the records that must survive truncation.
 *
 * The cases build votes with `voteRecord(slot, ballotRound = 1, valueLength)`.
 */
import assert from 'node:assert/strict';
import { compareBallots, type LogRecord, type LogStore } from '@rsl/core/protocol';
import { type ConformanceCase, MiB, unlessRejectedWith, wrongOwnerMessage } from './case.ts';
import {
  appendRecords,
  ballotOf,
  decidedRecord,
  lastRecordOfKind,
  openTestLog,
  type LogStoreFactory,
  readValues,
  openAndRecover,
  reopenLog,
  storedVote,
  storedDecision,
  voteRecord,
  assertNewest,
  assertRecords,
  metadataRecords,
  promisedBy,
  truncateDurably,
  votesOf,
} from './log-store-fixture.ts';

/** Appends many large votes while truncating the log, so that the store has to reclaim space. */
async function forceSpaceReclamation(log: LogStore): Promise<void> {
  const ballotRound = 3;
  const valueLength = 20_000;
  for (let slot = 1; slot <= 100; slot += 1) {
    await appendRecords(log, [voteRecord(slot, ballotRound, valueLength)]);
    log.truncate(slot);
  }
  await appendRecords(log, []); // Makes the last truncation durable.
}

export const logStoreIdentityCases: readonly ConformanceCase<LogStoreFactory>[] = [
  {
    name: 'position grows with each append and never decreases',
    async run(open) {
      const log = await openTestLog(open);
      let { position } = log.info();
      const promise: LogRecord = { kind: 'promise', ballot: ballotOf(2) };
      for (const record of [voteRecord(1), voteRecord(2), promise, voteRecord(2, 2)]) {
        await appendRecords(log, [record]);
        assert.ok(log.info().position > position);
        ({ position } = log.info());
      }
      await truncateDurably(log, 3);
      assert.ok(log.info().position >= position);
      ({ position } = log.info());
      assert.ok((await reopenLog(log, open)).info.position >= position);
    },
  },
  {
    name: 'does not report an intact store as copied or damaged, even after a restart',
    async run(open) {
      const { info, log } = await openAndRecover(open);
      assert.equal(info.copyStatus, 'original');
      assert.equal(info.lostTail, undefined);
      await appendRecords(log, [voteRecord(1), voteRecord(2)]);
      await truncateDurably(log, 2);
      const { copyStatus, damaged, lostTail, store } = (await reopenLog(log, open)).info;
      assert.deepEqual([copyStatus, damaged.size, lostTail], ['original', 0, undefined]);
      assert.equal(store, info.store);
    },
  },
  {
    name: 'retains the highest vote ballot as a promise after truncation',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [
        { kind: 'promise', ballot: ballotOf(1) },
        voteRecord(1, 3),
        voteRecord(2, 2),
      ]);
      await truncateDurably(log, 3);
      const { records } = await reopenLog(log, open);
      assert.deepEqual(promisedBy(records), ballotOf(3));
    },
  },
  {
    name: 'retains the latest store versions after truncation',
    async run(open) {
      const log = await openTestLog(open);
      const version = { store: '00000000000000a1', count: 3, nonce: 2 ** 47, position: 2 ** 40 };
      const latest: LogRecord = { kind: 'store-versions', storeVersions: [version] };
      await appendRecords(log, [
        { kind: 'store-versions', storeVersions: [] },
        latest,
        voteRecord(1),
      ]);
      await truncateDurably(log, 2);
      assert.deepEqual(
        lastRecordOfKind((await reopenLog(log, open)).records, 'store-versions'),
        latest,
      );
    },
  },
  {
    name: 'retains the longest lease after truncation',
    async run(open) {
      // Write the longest lease in the middle, to catch a store that keeps only the latest.
      const log = await openTestLog(open);
      await appendRecords(log, [
        { kind: 'lease', leaseMs: 100 },
        { kind: 'lease', leaseMs: 250 },
        { kind: 'lease', leaseMs: 200 },
      ]);
      await forceSpaceReclamation(log);
      const { records } = await reopenLog(log, open);
      const leases = records.flatMap((r) => (r.kind === 'lease' ? [r.leaseMs] : []));
      assert.equal(Math.max(...leases), 250);
    },
  },
  {
    name: 'retains the latest skipped slots after truncation and changeStoreId',
    async run(open) {
      const log = await openTestLog(open);
      const slots = Array.from({ length: 1_024 }, (_, i) => 2 + i * 2 ** 40);
      const latest: LogRecord = { kind: 'skipped-slots', slots };
      await appendRecords(log, [{ kind: 'skipped-slots', slots: [1] }, latest]);
      await forceSpaceReclamation(log);
      const truncated = await reopenLog(log, open);
      assert.deepEqual(lastRecordOfKind(truncated.records, 'skipped-slots'), latest);
      await truncated.log.changeStoreId();
      const withNewId = await reopenLog(truncated.log, open);
      assert.deepEqual(lastRecordOfKind(withNewId.records, 'skipped-slots'), latest);
      const empty: LogRecord = { kind: 'skipped-slots', slots: [] };
      await appendRecords(withNewId.log, [empty]);
      const { records } = await reopenLog(withNewId.log, open);
      assert.deepEqual(lastRecordOfKind(records, 'skipped-slots'), empty);
    },
  },
  {
    name: 'retains the latest divergence record after truncation and changeStoreId',
    async run(open) {
      const log = await openTestLog(open);
      const difference = {
        suspectAfter: 0,
        slot: 2 ** 40,
        subject: 'state',
        isOutvoted: true,
      } as const;
      const latest: LogRecord = { kind: 'divergence', difference };
      const cleared: LogRecord = { kind: 'divergence', difference: undefined };
      await appendRecords(log, [cleared, latest]);
      await forceSpaceReclamation(log);
      const truncated = await reopenLog(log, open);
      assert.deepEqual(lastRecordOfKind(truncated.records, 'divergence'), latest);
      await truncated.log.changeStoreId();
      const withNewId = await reopenLog(truncated.log, open);
      assert.deepEqual(lastRecordOfKind(withNewId.records, 'divergence'), latest);
      await appendRecords(withNewId.log, [cleared]);
      const { records } = await reopenLog(withNewId.log, open);
      assert.deepEqual(lastRecordOfKind(records, 'divergence'), cleared);
    },
  },
  {
    name: 'changeStoreId durably assigns a new store ID',
    async run(open) {
      const log = await openTestLog(open);
      const { store } = log.info();
      const newStore = await log.changeStoreId();
      assert.match(newStore, /^[0-9a-f]{16}$/);
      assert.notEqual(newStore, store);
      const reopened = await reopenLog(log, open);
      assert.equal(reopened.info.store, newStore);
      assert.equal(reopened.info.created, false);
      assert.ok(![store, newStore].includes(await reopened.log.changeStoreId()));
    },
  },
  {
    name: 'changeStoreId retains only decided values',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [
        { kind: 'promise', ballot: ballotOf(9) },
        voteRecord(1),
        voteRecord(2),
        decidedRecord(3),
      ]);
      await appendRecords(log, [
        voteRecord(4),
        decidedRecord(6),
        { kind: 'decided-through', slot: 2 },
      ]);
      await log.changeStoreId();
      const reopened = await reopenLog(log, open);
      const slots = (kind: 'vote' | 'decided'): number[] =>
        reopened.records.flatMap((record) => (record.kind === kind ? [record.slot] : []));
      // These two votes survive because the `decided-through` record marks them as decided.
      assert.deepEqual(slots('vote'), [1, 2]);
      assert.deepEqual(slots('decided'), [3, 6]);
      // The promise of round 9 must be gone. Only round 1, which the votes used, may remain.
      const ballot = promisedBy(reopened.records);
      assert.ok(compareBallots(ballot, ballotOf(1)) <= 0, 'the old promise survived');
      const values = await readValues(reopened.log, 1, 4, MiB);
      assert.deepEqual(values, [storedVote(1), storedVote(2), storedDecision(3)]);
      assert.equal(reopened.info.lastSlot, 6);
    },
  },
  {
    name: 'after changeStoreId, stores new votes in slots that had votes before',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [voteRecord(1, 5), voteRecord(2, 5)]);
      await log.changeStoreId();
      const secondLog = (await reopenLog(log, open)).log;
      await appendRecords(secondLog, [voteRecord(1, 2), voteRecord(2, 2)]);
      const { log: thirdLog, records } = await reopenLog(secondLog, open);
      const votes = records.flatMap((r) => (r.kind === 'vote' ? [r.vote.ballot.round] : []));
      assert.deepEqual(votes, [2, 2]);
      assert.deepEqual(await readValues(thirdLog, 1, 2, MiB), [storedVote(1, 2), storedVote(2, 2)]);
    },
  },
  {
    name: 'changeStoreId completes earlier appends, and keeps the metadata and the position',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [voteRecord(1, 5)]);
      await truncateDurably(log, 2);
      const { position } = log.info();
      const metadata: LogRecord[] = [...metadataRecords(1), { kind: 'decided-through', slot: 1 }];
      const outcomes: unknown[] = [];
      log.append([...metadata, voteRecord(2, 5)], (error) => outcomes.push(error));
      await log.changeStoreId();
      const { info, records } = await reopenLog(log, open);
      assert.deepEqual(outcomes, [undefined]);
      assertNewest(records, metadata);
      assert.deepEqual(votesOf(records), []);
      assert.ok(compareBallots(promisedBy(records), ballotOf(5)) < 0, 'the old promise survived');
      assert.deepEqual([info.firstSlot, info.lastSlot], [2, 0]);
      assert.ok(info.position > position, 'the position fell');
    },
  },
  {
    name: 'changeStoreId at startup takes effect without a restart',
    async run(open) {
      const first = await openTestLog(open);
      await appendRecords(first, [decidedRecord(1), voteRecord(2, 5), voteRecord(3, 5)]);
      const { log } = await reopenLog(first, open);
      const store = await log.changeStoreId();
      assert.equal(log.info().store, store);
      assert.deepEqual(await readValues(log, 1, 3, MiB), [storedDecision(1)]);
      const later: LogRecord[] = [voteRecord(2, 2), { kind: 'promise', ballot: ballotOf(3) }];
      await appendRecords(log, later);
      assertRecords((await reopenLog(log, open)).records, [decidedRecord(1), ...later]);
    },
  },
  {
    name: 'open refuses the store of another replica or group with RSL_WRONG_STORE',
    async run(open) {
      const { log, info } = await openAndRecover(open);
      await appendRecords(log, [voteRecord(1)]);
      await log.close();
      for (const owner of [{ self: 77 }, { group: 'another group' }]) {
        const other = await unlessRejectedWith(
          'RSL_WRONG_STORE',
          openAndRecover(() => open(owner)),
        );
        if (other !== undefined) {
          // Stores may share a file or device, so the other owner may get a store of its own.
          assert.notEqual(other.info.store, info.store, wrongOwnerMessage);
          assertRecords(other.records, []);
          await other.log.close();
        }
        const own = await openAndRecover(open);
        assert.equal(own.info.store, info.store);
        assertRecords(own.records, [voteRecord(1)]);
        await own.log.close();
      }
    },
  },
];
