/** The LogStore kit: which store it is, where it stands, and another life. */
import assert from 'node:assert/strict';
import { compareBallots } from '../paxos/ballot.ts';
import type { LogRecord } from '../paxos/log-record.ts';
import type { ConformanceCase } from './case.ts';
import {
  appendRecords,
  ballotOf,
  decidedRecord,
  MiB,
  lastRecordOfKind,
  openTestLog,
  type OpenLogStore,
  readValues,
  openAndRecover,
  reopenLog,
  storedVote,
  storedDecision,
  voteRecord,
} from './log-store-fixture.ts';

const promised = (records: readonly LogRecord[]): LogRecord[] =>
  records.filter((record) => record.kind === 'promise');

export const logStoreIdentityCases: readonly ConformanceCase<OpenLogStore>[] = [
  {
    name: 'position: counts what was ever stored, and never goes back',
    async run(open) {
      const log = await openTestLog(open);
      let { position } = log.info();
      for (let slot = 1; slot <= 3; slot += 1) {
        await appendRecords(log, [voteRecord(slot)]);
        assert.ok(log.info().position > position);
        ({ position } = log.info());
      }
      log.truncate(3);
      await appendRecords(log, []);
      assert.ok(log.info().position >= position);
      ({ position } = log.info());
      assert.ok((await reopenLog(log, open)).info.position >= position);
    },
  },
  {
    name: 'copied: no, for the files that the store made, however often they are opened',
    async run(open) {
      const { info, log } = await openAndRecover(open);
      assert.equal(info.copied, 'no');
      assert.equal((await reopenLog(log, open)).info.copied, 'no');
    },
  },
  {
    name: 'the highest ballot voted in outlives its slot (P1)',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [
        { kind: 'promise', ballot: ballotOf(1) },
        voteRecord(1, 3),
        voteRecord(2, 2),
      ]);
      log.truncate(3);
      await appendRecords(log, []);
      const { records } = await reopenLog(log, open);
      const highest = promised(records).at(-1);
      assert.ok(highest?.kind === 'promise');
      assert.equal(compareBallots(highest.ballot, ballotOf(3)), 0);
    },
  },
  {
    name: 'the newest standings stay, whatever is truncated',
    async run(open) {
      const log = await openTestLog(open);
      const standing = { store: '00000000000000a1', count: 3, nonce: 2 ** 47, position: 2 ** 40 };
      const standings: LogRecord = { kind: 'store-versions', storeVersions: [standing] };
      await appendRecords(log, [
        { kind: 'store-versions', storeVersions: [] },
        standings,
        voteRecord(1),
      ]);
      log.truncate(2);
      await appendRecords(log, []);
      assert.deepEqual(
        lastRecordOfKind((await reopenLog(log, open)).records, 'store-versions'),
        standings,
      );
    },
  },
  {
    name: 'the longest lease stays, whatever is truncated (Q2)',
    async run(open) {
      // Much more is appended than is kept; and the newest lease is not the longest.
      const log = await openTestLog(open);
      await appendRecords(log, [
        { kind: 'lease', leaseMs: 100 },
        { kind: 'lease', leaseMs: 250 },
        { kind: 'lease', leaseMs: 200 },
      ]);
      for (let slot = 1; slot <= 100; slot += 1) {
        await appendRecords(log, [voteRecord(slot, 3, 20_000)]);
        log.truncate(slot);
      }
      await appendRecords(log, []);
      const { records } = await reopenLog(log, open);
      const leases = records.flatMap((r) => (r.kind === 'lease' ? [r.leaseMs] : []));
      assert.equal(Math.max(...leases), 250);
    },
  },
  {
    name: 'renew: takes a new store id, durably before it resolves',
    async run(open) {
      const log = await openTestLog(open);
      const { store } = log.info();
      const renewed = await log.renew();
      assert.match(renewed, /^[0-9a-f]{16}$/);
      assert.notEqual(renewed, store);
      const again = await reopenLog(log, open);
      assert.equal(again.info.store, renewed);
      assert.equal(again.info.created, false);
    },
  },
  {
    name: 'renew: of what the old one stored only what is decided stays (S2)',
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
      await log.renew();
      const again = await reopenLog(log, open);
      const slots = (kind: 'vote' | 'decided'): number[] =>
        again.records.flatMap((record) => (record.kind === kind ? [record.slot] : []));
      assert.deepEqual(slots('vote'), [1, 2]);
      assert.deepEqual(slots('decided'), [3, 6]);
      for (const { ballot } of promised(again.records) as Extract<LogRecord, { kind: 'promise' }>[])
        assert.ok(compareBallots(ballot, ballotOf(1)) <= 0, 'no promise but by a decided vote');
      const values = await readValues(again.log, 1, 4, MiB);
      assert.deepEqual(values, [storedVote(1), storedVote(2), storedDecision(3)]);
      assert.equal(again.info.lastSlot, 6);
    },
  },
  {
    name: 'renew: the new store takes votes of its own, in the slots that the old one voted in',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [voteRecord(1, 5), voteRecord(2, 5)]);
      await log.renew();
      const second = (await reopenLog(log, open)).log;
      await appendRecords(second, [voteRecord(1, 2), voteRecord(2, 2)]);
      const { log: third, records } = await reopenLog(second, open);
      const votes = records.flatMap((r) => (r.kind === 'vote' ? [r.vote.ballot.round] : []));
      assert.deepEqual(votes, [2, 2]);
      assert.deepEqual(await readValues(third, 1, 2, MiB), [storedVote(1, 2), storedVote(2, 2)]);
    },
  },
];
