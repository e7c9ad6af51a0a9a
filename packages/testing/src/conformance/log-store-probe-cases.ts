/** Conformance cases for `LogStore.probe`. A store without that optional method passes them. */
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
} from './log-store-fixture.ts';

export const logStoreProbeCases: readonly ConformanceCase<LogStoreFactory>[] = [
  {
    name: 'probes change neither the records nor the position',
    async run(open) {
      const first = await openTestLog(open);
      await appendRecords(first, [voteRecord(1)]);
      const before = await reopenLog(first, open);
      const { position } = before.log.info();
      for (let i = 0; i < 20; i += 1) assert.equal(await probeLog(before.log), undefined);
      assert.equal(before.log.info().position, position);
      const after = await reopenLog(before.log, open);
      assert.deepEqual(after.records, before.records);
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
];
