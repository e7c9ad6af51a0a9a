/** LogStore conformance cases for `outcomes` records, which last until their slot is truncated. */
import assert from 'node:assert/strict';
import type { Slot } from '@rsl/core';
import type { LogRecord, OutcomesRecord } from '@rsl/core/protocol';
import { type ConformanceCase, MiB } from './case.ts';
import {
  appendRecords,
  type LogStoreFactory,
  openTestLog,
  range,
  readValues,
  reopenLog,
  storedVote,
  valueOf,
  voteRecord,
  truncateDurably,
} from './log-store-fixture.ts';

const outcomesRecord = (slot: Slot, text: string, length?: number): OutcomesRecord => ({
  kind: 'outcomes',
  slot,
  bytes: valueOf(text, length).bytes,
});

/** Describes the `outcomes` records from `firstSlot` on, regardless of order and duplicates. */
const outcomesOf = (records: readonly LogRecord[], firstSlot: Slot = 1): Set<string> =>
  new Set(
    records
      .filter((record) => record.kind === 'outcomes')
      .filter(({ slot }) => slot >= firstSlot)
      .map(({ slot, bytes }) => `${slot} ${Buffer.from(bytes).toString('hex')}`),
  );

export const logStoreOutcomesCases: readonly ConformanceCase<LogStoreFactory>[] = [
  {
    name: 'recovers every outcomes record, also of the same slot and after changeStoreId',
    async run(open) {
      const log = await openTestLog(open);
      const written = [
        outcomesRecord(2, 'a', 4_200),
        outcomesRecord(2, 'empty', 0),
        outcomesRecord(2, 'b'),
        outcomesRecord(1, 'c'),
        outcomesRecord(2 ** 40, 'd'),
      ];
      await appendRecords(log, written);
      const reopened = await reopenLog(log, open);
      assert.deepEqual(outcomesOf(reopened.records), outcomesOf(written));
      await reopened.log.changeStoreId();
      const { records } = await reopenLog(reopened.log, open);
      assert.deepEqual(outcomesOf(records), outcomesOf(written));
    },
  },
  {
    name: 'an outcomes record affects neither read nor lastSlot',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [voteRecord(1), outcomesRecord(1, 'a'), outcomesRecord(2, 'b')]);
      assert.equal(log.info().lastSlot, 1);
      assert.deepEqual(await readValues(log, 1, 2, MiB), [storedVote(1)]);
      const reopened = await reopenLog(log, open);
      assert.equal(reopened.info.lastSlot, 1);
      assert.deepEqual(await readValues(reopened.log, 1, 2, MiB), [storedVote(1)]);
    },
  },
  {
    name: 'retains an outcomes record while the values around it are truncated',
    async run(open) {
      const log = await openTestLog(open);
      const lastSlot = 60;
      const written = [outcomesRecord(lastSlot, 'a'), outcomesRecord(lastSlot, 'b', 4_200)];
      await appendRecords(log, written);
      for (const slot of range(1, lastSlot)) {
        log.truncate(slot);
        // The outcomes record's slot is already truncated.
        await appendRecords(log, [voteRecord(slot, 1, 9_000), outcomesRecord(slot - 1, 'old')]);
      }
      const { records } = await reopenLog(log, open);
      assert.deepEqual(outcomesOf(records, lastSlot), outcomesOf(written));
    },
  },
  {
    name: 'eventually discards an outcomes record whose slot is truncated',
    async run(open) {
      let log = await openTestLog(open);
      await appendRecords(log, [outcomesRecord(1, 'in time')]);
      log.truncate(2);
      await appendRecords(log, [outcomesRecord(1, 'late')]);
      const value = valueOf('large', 2 * MiB);
      for (const slot of range(2, 257)) {
        await appendRecords(log, [{ kind: 'decided', slot, value }]);
        await truncateDurably(log, slot + 1);
        const reopened = await reopenLog(log, open);
        if (outcomesOf(reopened.records).size === 0) return;
        ({ log } = reopened);
      }
      assert.fail('the record is still stored after another 512 MiB were appended and truncated');
    },
  },
];
