/** Conformance cases for the optional methods of `LogStore`. A store without them passes. */
import assert from 'node:assert/strict';
import { type ConformanceCase, MiB } from './case.ts';
import {
  appendRecords,
  type LogStoreFactory,
  openTestLog,
  probeLog,
  reopenLog,
  slotsOf,
  voteRecord,
  assertRecords,
} from './log-store-fixture.ts';
import { waitUntil } from './transport-fixture.ts';

export const logStoreOptionalCases: readonly ConformanceCase<LogStoreFactory>[] = [
  {
    name: 'probes change neither the records, the position nor the space in use',
    async run(open) {
      const first = await openTestLog(open);
      await appendRecords(first, [voteRecord(1)]);
      const before = await reopenLog(first, open);
      const { position } = before.log.info();
      const sizes = new Set<number>();
      for (let i = 0; i < 20; i += 1) {
        assert.equal(await probeLog(before.log), undefined);
        sizes.add(before.log.info().bytesUsed);
      }
      // Background work, such as preallocation, may change the size a few times.
      assert.ok(sizes.size < 10, 'probes use space');
      assert.equal(before.log.info().position, position);
      const after = await reopenLog(before.log, open);
      assertRecords(after.records, [voteRecord(1)]);
      assert.deepEqual(after.info.lostTail, undefined);
      await after.log.close();
    },
  },
  {
    name: 'stores the appends that are made during a probe',
    async run(open) {
      const first = await openTestLog(open);
      for (const slot of [1, 2, 3]) {
        const probing = probeLog(first);
        await Promise.resolve();
        await appendRecords(first, [voteRecord(slot)]);
        assert.equal(await probing, undefined);
      }
      const { log } = await reopenLog(first, open);
      assert.deepEqual(slotsOf(await log.read(1, 3, MiB)), [1, 2, 3]);
      await log.close();
    },
  },
  {
    name: 'a probe completes asynchronously, and before close resolves',
    async run(open) {
      const log = await openTestLog(open);
      const outcomes: unknown[] = [];
      log.probe?.((error) => outcomes.push(error));
      assert.equal(outcomes.length, 0);
      await log.close();
      assert.deepEqual(outcomes, log.probe === undefined ? [] : [undefined]);
    },
  },
  {
    name: 'a probe that may reuse a write still completes asynchronously',
    async run(open) {
      const log = await openTestLog(open);
      if (log.probe === undefined) return;
      await appendRecords(log, [voteRecord(1)]);
      const outcomes: unknown[] = [];
      log.probe((error) => outcomes.push(error), /* mayReuseWrite */ true);
      assert.equal(outcomes.length, 0);
      await log.close();
      assert.deepEqual(outcomes, [undefined]);
    },
  },
  {
    name: 'ioProgress advances with an append, rests when idle, and works during close',
    async run(open) {
      const log = await openTestLog(open);
      if (log.ioProgress === undefined) return;
      const progress = log.ioProgress.bind(log);
      const { steps } = progress();
      await appendRecords(log, [voteRecord(1)]);
      assert.notEqual(progress().steps, steps);
      await waitUntil(() => {
        const { isPending, steps: earlier } = progress();
        return !isPending && progress().steps === earlier;
      }, 'an idle log reports no I/O');
      const closing = Promise.all([appendRecords(log, [voteRecord(2)]), log.close()]);
      assert.equal(typeof progress().steps, 'number');
      await closing;
    },
  },
  {
    name: 'leaveSpaceForSnapshots has no effect for another volume',
    async run(open) {
      const log = await openTestLog(open);
      log.leaveSpaceForSnapshots?.('another volume', Number.MAX_SAFE_INTEGER);
      await appendRecords(log, [voteRecord(1)]);
      assert.ok(log.info().bytesFree > 0);
    },
  },
  {
    name: 'hasDiscardedStore is false for the current store and for an unknown one',
    async run(open) {
      const log = await openTestLog(open);
      for (const store of [log.info().store, '0123456789abcdef'])
        assert.ok(!log.hasDiscardedStore?.(store));
    },
  },
];
