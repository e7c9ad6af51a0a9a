/**
 * LogStore conformance cases: `info`, `recover` and `append`. The arguments of `voteRecord` are the
 * slot, the ballot's round, and the size of the value.
 */
import assert from 'node:assert/strict';
import { type LogRecord, noOp, zeroBallot } from '@rsl/core/protocol';
import { type ConformanceCase, KiB, MiB } from './case.ts';
import {
  type LogStoreFactory,
  openAndRecover,
  openTestLog,
  reopenLog,
  appendRecords,
  readValues,
  valueOf,
  voteRecord,
  decidedRecord,
  storedVote,
  storedDecision,
  range,
  sampleRecords,
  assertRecords,
  copyRecord,
  truncateDurably,
  votesOf,
} from './log-store-fixture.ts';

export const logStoreWriteCases: readonly ConformanceCase<LogStoreFactory>[] = [
  {
    name: 'the random store ID has 16 hex digits and survives a restart',
    async run(open) {
      const log = await openTestLog(open);
      const { store } = log.info();
      assert.match(store, /^[0-9a-f]{16}$/);
      assert.equal((await reopenLog(log, open)).info.store, store);
    },
  },
  {
    name: 'info().created is true only when the store is first opened',
    async run(open) {
      const first = await openAndRecover(open);
      assert.equal(first.info.created, true);
      assert.equal(first.log.info().created, true);
      assert.equal((await reopenLog(first.log, open)).info.created, false);
    },
  },
  {
    name: 'a new store is empty, with firstSlot 1 and lastSlot 0',
    async run(open) {
      const { log, info, records } = await openAndRecover(open);
      assert.equal(info.firstSlot, 1);
      assert.equal(info.lastSlot, 0);
      assert.equal(info.damaged.size, 0);
      assert.ok(info.bytesUsed >= 0 && info.bytesFree > 0);
      assert.notEqual(info.mode, '');
      assertRecords(records, []);
      assert.deepEqual(await readValues(log, 1, 10, MiB), []);
    },
  },
  {
    name: 'lastSlot is the highest slot with a vote or a decided value',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [
        voteRecord(4),
        decidedRecord(9),
        voteRecord(7),
        { kind: 'decided-through', slot: 50 },
      ]);
      assert.equal(log.info().lastSlot, 9);
      const reopened = await reopenLog(log, open);
      assert.equal(reopened.info.lastSlot, 9);
      reopened.log.truncate(10);
      assert.equal(reopened.log.info().lastSlot, 0);
    },
  },
  {
    name: 'open takes an exclusive lock',
    async run(open) {
      const log = await openTestLog(open);
      await assert.rejects(open(), { code: 'RSL_STORAGE_LOCKED' });
      await appendRecords(log, [voteRecord(1)]);
      assertRecords((await reopenLog(log, open)).records, [voteRecord(1)]);
    },
  },
  {
    name: 'recover visits records of every kind in append order',
    async run(open) {
      const log = await openTestLog(open);
      for (const record of sampleRecords) await appendRecords(log, [record]);
      await appendRecords(log, sampleRecords);
      assertRecords((await reopenLog(log, open)).records, [...sampleRecords, ...sampleRecords]);
    },
  },
  {
    name: 'stores the extreme values of record fields',
    async run(open) {
      const ballot = { configuration: 2 ** 32 - 1, round: 2 ** 32 - 1, proposer: 65_535 };
      const records: LogRecord[] = [
        { kind: 'promise', ballot },
        { kind: 'promise', ballot: zeroBallot },
        { kind: 'start', count: 2 ** 32, nonce: 2 ** 48 - 1 },
        { kind: 'start', count: 1, nonce: 0 },
        { kind: 'start', count: 1, nonce: 0, limit: { slot: 0, isPaused: false } },
        { kind: 'vote', slot: Number.MAX_SAFE_INTEGER, vote: { ballot, value: valueOf('last') } },
        { kind: 'decided', slot: 2 ** 32, value: noOp },
        { kind: 'decided-through', slot: Number.MAX_SAFE_INTEGER },
        { kind: 'lease', leaseMs: 2 ** 32 - 1 },
      ];
      const log = await openTestLog(open);
      await appendRecords(log, records);
      assertRecords((await reopenLog(log, open)).records, records);
    },
  },
  {
    name: 'recover skips slots below firstSlot',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [
        voteRecord(1),
        voteRecord(2),
        decidedRecord(3),
        voteRecord(4),
        decidedRecord(2),
      ]);
      await truncateDurably(log, 3);
      assertRecords((await reopenLog(log, open)).records, [decidedRecord(3), voteRecord(4)]);
    },
  },
  {
    name: 'recover passes intact values to its callback, even for a large log',
    async run(open) {
      const log = await openTestLog(open);
      const slotCount = 40;
      for (let slot = 1; slot <= slotCount; slot++)
        await appendRecords(log, [voteRecord(slot, 1, 128 * KiB)]);
      await log.close();
      const reopened = await open();
      let visitedCount = 0;
      await reopened.recover((record) => {
        if (record.kind === 'promise') return;
        visitedCount += 1;
        assert.deepEqual(copyRecord(record), voteRecord(visitedCount, 1, 128 * KiB));
      });
      await reopened.close();
      assert.equal(visitedCount, slotCount);
    },
  },
  {
    name: 'the latest record of a slot takes precedence',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [voteRecord(1, 1), voteRecord(2, 1), voteRecord(3, 1)]);
      await appendRecords(log, [voteRecord(2, 2)]);
      assert.deepEqual(await readValues(log, 1, 3, MiB), [
        storedVote(1, 1),
        storedVote(2, 2),
        storedVote(3, 1),
      ]);
      const reopened = await reopenLog(log, open);
      assert.deepEqual(votesOf(reopened.records).at(-1), voteRecord(2, 2));
      assert.deepEqual(await readValues(reopened.log, 2, 2, MiB), [storedVote(2, 2)]);
    },
  },
  {
    name: 'a decided value takes precedence over any vote for the slot',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [voteRecord(1, 1), decidedRecord(2), voteRecord(3, 1)]);
      await appendRecords(log, [decidedRecord(1), voteRecord(2, 2)]);
      const expected = [storedDecision(1), storedDecision(2), storedVote(3, 1)];
      assert.deepEqual(await readValues(log, 1, 3, MiB), expected);
      assert.deepEqual(await readValues((await reopenLog(log, open)).log, 1, 3, MiB), expected);
    },
  },
  {
    name: 'append stores all records of a large batch',
    async run(open) {
      const log = await openTestLog(open);
      const records = range(1, 500).map((slot) => voteRecord(slot, 1, slot * 3));
      await appendRecords(log, records);
      assertRecords((await reopenLog(log, open)).records, records);
    },
  },
  {
    name: 'append callbacks run in call order, once the records are durable',
    async run(open) {
      const log = await openTestLog(open);
      const order: number[] = [];
      const appends = range(1, 200).map((slot) =>
        appendRecords(
          log,
          slot % 10 === 0 ? [] : [voteRecord(slot, 1, 1 + (slot % 7) * 5_000)],
        ).then(() => order.push(slot)),
      );
      await Promise.all(appends);
      assert.deepEqual(order, range(1, 200));
      assert.equal(votesOf((await reopenLog(log, open)).records).length, 180);
    },
  },
  {
    name: 'append never calls its callback synchronously',
    async run(open) {
      const log = await openTestLog(open);
      for (const records of [[voteRecord(1)], [], [voteRecord(2)]]) {
        let hasReturned = false;
        await new Promise<void>((resolve, reject) => {
          log.append(records, (error) => {
            if (error !== undefined) reject(error);
            else if (hasReturned) resolve();
            else reject(new assert.AssertionError({ message: 'the callback ran synchronously' }));
          });
          hasReturned = true;
        });
      }
      await log.close();
    },
  },
  {
    name: 'append may be called from an append callback',
    async run(open) {
      const log = await openTestLog(open);
      const order: string[] = [];
      await new Promise<void>((resolve) => {
        log.append([voteRecord(1)], () => {
          log.append([], () => order.push('empty append from 1'));
          log.append([voteRecord(3)], () => {
            order.push('3');
            resolve();
          });
          order.push('1');
        });
        log.append([voteRecord(2)], () => order.push('2'));
      });
      assert.deepEqual(order, ['1', '2', 'empty append from 1', '3']);
      assert.equal(votesOf((await reopenLog(log, open)).records).length, 3);
    },
  },
  {
    name: 'an empty append waits for every earlier append',
    async run(open) {
      const log = await openTestLog(open);
      let durableCount = 0;
      for (const slot of range(1, 50)) {
        log.append([voteRecord(slot, 1, 10_000)], () => {
          durableCount += 1;
        });
      }
      await appendRecords(log, []);
      assert.equal(durableCount, 50);
      await appendRecords(log, []);
      await log.close();
    },
  },
  {
    name: 'append does not modify the bytes of values',
    async run(open) {
      const log = await openTestLog(open);
      const record = voteRecord(1, 1, 70_000);
      await appendRecords(log, [record]);
      assert.deepEqual(record, voteRecord(1, 1, 70_000));
      await log.close();
    },
  },
  {
    name: 'stores several values of a megabyte or more in one append',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [
        voteRecord(1, 1, MiB),
        voteRecord(2, 1, 9 * MiB),
        voteRecord(3, 1, MiB + 1),
      ]);
      await appendRecords(log, [voteRecord(4, 1, 5)]);
      const reopened = await reopenLog(log, open);
      assert.equal(votesOf(reopened.records).length, 4);
      const values = await reopened.log.read(1, 4, 64 * MiB);
      const sizes = values.map(({ value }) => value.bytes.length);
      assert.deepEqual(sizes, [MiB, 9 * MiB, MiB + 1, 5]);
    },
  },
];
