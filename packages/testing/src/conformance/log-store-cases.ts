/** The LogStore conformance suites. */
import assert from 'node:assert/strict';
import type { LogStore } from '@rsl/core/protocol';
import { type ConformanceCase, codeOf, MiB, withStoreCleanup } from './case.ts';
import {
  type LogStoreFactory,
  type FailingLogStoreFactory,
  type FillableLogStoreFactory,
  appendRecords,
  probeLog,
  voteRecord,
  slotsOf,
  decidedRecord,
} from './log-store-fixture.ts';
import { logStoreIdentityCases } from './log-store-identity-cases.ts';
import { logStoreOutcomesCases } from './log-store-outcomes-cases.ts';
import { logStoreOptionalCases } from './log-store-optional-cases.ts';
import { logStoreReadCases } from './log-store-read-cases.ts';
import { logStoreWriteCases } from './log-store-write-cases.ts';

/**
 * The cases that every `LogStore` must pass. Each case needs its own, initially empty storage, and
 * calls `open` again to simulate a restart.
 */
export const logStoreCases: readonly ConformanceCase<LogStoreFactory>[] = [
  ...logStoreWriteCases,
  ...logStoreReadCases,
  ...logStoreIdentityCases,
  ...logStoreOutcomesCases,
  ...logStoreOptionalCases,
].map(withStoreCleanup);

/** Additional cases for stores whose writes can be made to fail. */
export const failingLogStoreCases: readonly ConformanceCase<FailingLogStoreFactory>[] = [
  {
    name: 'after a write fails, every append fails with the same RSL_STORAGE_FAILED error',
    async run(open) {
      const { log, fail } = await open();
      await log.recover(() => {});
      await appendRecords(log, [voteRecord(1)]);
      fail();
      const errors: unknown[] = [];
      const collect = (error: unknown) => errors.push(error);
      await Promise.all([
        appendRecords(log, [voteRecord(2)]).catch(collect),
        appendRecords(log, []).catch(collect),
        appendRecords(log, [voteRecord(3)]).catch(collect),
      ]);
      await appendRecords(log, [voteRecord(4)]).catch(collect);
      await appendRecords(log, []).catch(collect);
      assert.equal(errors.length, 5);
      assert.equal(codeOf(errors[0]), 'RSL_STORAGE_FAILED');
      for (const error of errors) assert.equal(error, errors[0]);
      if (log.probe !== undefined) assert.equal(await probeLog(log), errors[0]);
      assert.deepEqual(slotsOf(await log.read(1, 4, MiB)), [1]);
      assert.equal(log.info().lastSlot, 1, 'info counts an append that is not durable');
      const late: unknown[] = [];
      await new Promise((resolve) => {
        log.append([voteRecord(5)], (error) => resolve(late.push(error)));
        late.push('returned');
      });
      assert.deepEqual(late, ['returned', errors[0]], 'the callback ran synchronously');
      await log.close();
    },
  },
  {
    name: 'a probe detects a failed disk, and later appends fail with the same error',
    async run(open) {
      const { log, fail } = await open();
      await log.recover(() => {});
      await appendRecords(log, [voteRecord(1)]);
      if (log.probe !== undefined) {
        fail();
        const failure = await probeLog(log);
        assert.equal(codeOf(failure), 'RSL_STORAGE_FAILED');
        await assert.rejects(appendRecords(log, [voteRecord(2)]), (error) => error === failure);
      }
      await log.close();
    },
  },
];

const storageFullCode = 'RSL_STORAGE_FULL';
const slotsMax = 10_000;
const firstRound = 1;
const largeValueBytes = 9_000;
const largeVoteRecord = (slot: number) => voteRecord(slot, firstRound, largeValueBytes);

/** Additional cases for stores whose disk can be filled. */
export const fullDiskLogCases: readonly ConformanceCase<FillableLogStoreFactory>[] = [
  {
    name: 'a full disk fails queued appends with RSL_STORAGE_FULL, but not permanently',
    async run(open) {
      const { log, fill, free } = await open();
      await log.recover(() => {});
      await appendRecords(log, [voteRecord(1)]);
      fill();
      const rejectedSlot = await appendUntilFull(log, 2);
      const errors: unknown[] = [];
      const collect = (error: unknown) => errors.push(error);
      await Promise.all([
        // Retry the vote that did not fit, with a small record before it and small appends behind.
        appendRecords(log, [decidedRecord(rejectedSlot + 2), largeVoteRecord(rejectedSlot)]).catch(
          collect,
        ),
        appendRecords(log, [voteRecord(rejectedSlot + 1)]).catch(collect),
        appendRecords(log, []).catch(collect),
      ]);
      assert.equal(errors.length, 3);
      for (const error of errors) assert.equal(codeOf(error), storageFullCode);
      // The failure is not permanent: an append that needs no space succeeds.
      await appendRecords(log, []);
      assert.deepEqual(slotsOf(await log.read(rejectedSlot, rejectedSlot + 1, MiB)), []);
      for (const slot of [rejectedSlot + 1, rejectedSlot + 2])
        assert.deepEqual(slotsOf(await log.read(slot, slot, MiB)), []);
      assert.equal(log.info().lastSlot, rejectedSlot - 1);
      const probeError = await probeLog(log);
      if (probeError !== undefined) assert.equal(codeOf(probeError), storageFullCode);
      free();
      await appendRecords(log, [largeVoteRecord(rejectedSlot)]);
      assert.deepEqual(slotsOf(await log.read(rejectedSlot, rejectedSlot, MiB)), [rejectedSlot]);
      await log.close();
    },
  },
];

/** Appends until the log reports a full disk. Returns the first slot that did not fit. */
async function appendUntilFull(log: LogStore, from: number): Promise<number> {
  for (let slot = from; slot < slotsMax; slot += 1) {
    try {
      await appendRecords(log, [largeVoteRecord(slot)]);
    } catch (error) {
      assert.equal(codeOf(error), storageFullCode);
      return slot;
    }
  }
  throw new Error(`the disk is still not full after ${slotsMax} slots`);
}
