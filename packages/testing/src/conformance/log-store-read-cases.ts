/** LogStore conformance cases: `read`, `truncate` and `close`. */
import assert from 'node:assert/strict';
import type { LogRecord, StoredValue } from '@rsl/core/protocol';
import { type ConformanceCase, MiB, unlessRejectedWith } from './case.ts';
import {
  type LogStoreFactory,
  openAndRecover,
  openTestLog,
  reopenLog,
  appendRecords,
  readValues,
  ballotOf,
  valueOf,
  voteRecord,
  voteRecords,
  storedVote,
  slotsOf,
  votesOf,
  range,
  assertNewest,
  decidedRecord,
  metadataRecords,
  promisedBy,
  truncateDurably,
  withoutPromises,
} from './log-store-fixture.ts';

export const logStoreReadCases: readonly ConformanceCase<LogStoreFactory>[] = [
  {
    name: 'read returns the values of the slots in an inclusive range',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, voteRecords(1, 20));
      assert.deepEqual(slotsOf(await log.read(5, 9, MiB)), [5, 6, 7, 8, 9]);
      assert.deepEqual(await readValues(log, 5, 5, MiB), [storedVote(5)]);
    },
  },
  {
    name: 'read respects bytesMax but returns at least one value',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, voteRecords(1, 9, /* length */ 100));
      for (const bytesMax of [199, 350, 400]) {
        const slots = slotsOf(await log.read(1, 9, bytesMax));
        assert.ok(slots.length >= 1 && slots.length * 100 <= bytesMax, `${slots.length} values`);
        assert.deepEqual(slots, range(1, slots.length));
      }
      assert.deepEqual(slotsOf(await log.read(4, 9, 1)), [4]);
      assert.deepEqual(slotsOf(await log.read(4, 9, 0)), [4]);
    },
  },
  {
    name: 'read stops at the first missing slot',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [voteRecord(1), voteRecord(2), voteRecord(4), voteRecord(9)]);
      assert.deepEqual(slotsOf(await log.read(1, 9, MiB)), [1, 2]);
      assert.deepEqual(slotsOf(await log.read(3, 9, MiB)), []);
      assert.deepEqual(slotsOf(await log.read(9, 100, MiB)), [9]);
      assert.deepEqual(slotsOf(await log.read(10, 100, MiB)), []);
    },
  },
  {
    name: 'read reflects every completed append',
    async run(open) {
      const log = await openTestLog(open);
      for (const slot of range(1, 60)) {
        await appendRecords(log, [voteRecord(slot, /* round */ 1, /* length */ 4_000)]);
        assert.deepEqual(await readValues(log, slot, slot, MiB), [storedVote(slot, 1, 4_000)]);
      }
      for (const slot of range(1, 30)) {
        await appendRecords(log, [voteRecord(slot, 2, 4_000)]);
        assert.deepEqual(await readValues(log, slot, slot, MiB), [storedVote(slot, 2, 4_000)]);
      }
      await log.close();
    },
  },
  {
    name: 'read rejects with RSL_LOG_TRUNCATED below firstSlot',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, voteRecords(1, 5));
      log.truncate(4);
      await assert.rejects(log.read(3, 5, MiB), { code: 'RSL_LOG_TRUNCATED' });
      assert.deepEqual(slotsOf(await log.read(4, 5, MiB)), [4, 5]);
      await appendRecords(log, []); // An append makes the truncation durable.
      const reopened = (await reopenLog(log, open)).log;
      await assert.rejects(reopened.read(1, 5, MiB), { code: 'RSL_LOG_TRUNCATED' });
    },
  },
  {
    name: 'read rejects with RSL_LOG_CORRUPT if a value fails its checksum',
    async run(open) {
      const log = await openTestLog(open);
      const { bytes, checksum } = valueOf('not these bytes');
      const value = { bytes, checksum: (checksum ^ 1) >>> 0 };
      await appendRecords(log, [
        voteRecord(1),
        { kind: 'vote', slot: 2, vote: { ballot: ballotOf(1), value } },
        { kind: 'decided', slot: 3, value },
      ]);
      await assert.rejects(log.read(3, 3, MiB), { code: 'RSL_LOG_CORRUPT' });
      assert.deepEqual(slotsOf(await log.read(1, 1, MiB)), [1]);
      await assert.rejects(log.read(1, 2, MiB), { code: 'RSL_LOG_CORRUPT' });
      await log.close();
    },
  },
  {
    name: 'does not erase a corrupt vote as if it were a torn write',
    async run(open) {
      const log = await openTestLog(open);
      const value = { ...valueOf('corrupt'), checksum: 1 };
      await appendRecords(log, [{ kind: 'vote', slot: 1, vote: { ballot: ballotOf(1), value } }]);
      await appendRecords(log, [voteRecord(2)]);
      const reopened = await unlessRejectedWith('RSL_LOG_CORRUPT', reopenLog(log, open));
      if (reopened === undefined || (reopened.info.lostTail?.through ?? 0) >= 2) return;
      const votes = votesOf(reopened.records);
      assert.deepEqual(votes.at(-1), voteRecord(2));
      if (votes.length === 1) assert.deepEqual(reopened.info.damaged.get(1), ballotOf(1));
    },
  },
  {
    name: 'read reflects an append from its callback on, and its values stay valid',
    async run(open) {
      const log = await openTestLog(open);
      const [first] = await new Promise<readonly StoredValue[]>((resolve) => {
        log.append([voteRecord(1)], () => resolve(log.read(1, 1, MiB)));
      });
      log.truncate(2);
      await appendRecords(log, [voteRecord(2)]);
      await log.read(2, 2, MiB);
      assert.deepEqual(Uint8Array.from(first?.value.bytes ?? []), storedVote(1).value.bytes);
    },
  },
  {
    name: 'bytesFree falls as the log grows, and rises after a truncation',
    async run(open) {
      // A store may count space in large units, and other programs may use the same disk. So fill
      // and truncate the log repeatedly, until the estimate has moved in each direction.
      const log = await openTestLog(open);
      const value = valueOf('large', MiB);
      let [hasFallen, hasRisen] = [false, false];
      let previous = log.info().bytesFree;
      const sample = (): void => {
        const { bytesFree } = log.info();
        hasFallen ||= bytesFree < previous;
        hasRisen ||= bytesFree > previous;
        previous = bytesFree;
      };
      for (let slot = 1; !hasFallen || !hasRisen; slot += 1) {
        assert.ok(slot <= 512, `bytesFree never ${hasFallen ? 'rose' : 'fell'} within 512 MiB`);
        await appendRecords(log, [{ kind: 'decided', slot, value }]);
        sample();
        if (slot % 4 === 0) await truncateDurably(log, slot + 1);
        sample();
      }
    },
  },
  {
    name: 'truncate removes only the slots below its argument',
    async run(open) {
      const log = await openTestLog(open);
      const metadata: LogRecord[] = [...metadataRecords(2), { kind: 'decided-through', slot: 6 }];
      await appendRecords(log, [...metadataRecords(1), { kind: 'promise', ballot: ballotOf(9) }]);
      await appendRecords(log, [...voteRecords(1, 8), ...metadata]);
      await truncateDurably(log, 7);
      const reopened = await reopenLog(log, open);
      assertNewest(reopened.records, metadata);
      assert.deepEqual(promisedBy(reopened.records), ballotOf(9));
      assert.deepEqual(votesOf(reopened.records), voteRecords(7, 8));
      assert.deepEqual(slotsOf(await reopened.log.read(7, 9, MiB)), [7, 8]);
    },
  },
  {
    name: 'truncate retains the latest metadata record of each kind',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [
        ...metadataRecords(1),
        ...metadataRecords(2),
        { kind: 'promise', ballot: ballotOf(2) },
        { kind: 'promise', ballot: ballotOf(4) },
        decidedRecord(1),
        decidedRecord(2),
        { kind: 'decided-through', slot: 1 },
        { kind: 'decided-through', slot: 2 },
      ]);
      // Append enough to force the store to reclaim space.
      for (const slot of range(3, 100)) {
        await appendRecords(log, [voteRecord(slot, 3, 20_000)]);
        log.truncate(slot);
      }
      await appendRecords(log, []); // An append makes the last truncation durable.
      const { records } = await reopenLog(log, open);
      assert.deepEqual(promisedBy(records), ballotOf(4));
      assertNewest(records, [...metadataRecords(2), { kind: 'decided-through', slot: 2 }]);
      assert.deepEqual(votesOf(records), [voteRecord(100, 3, 20_000)]);
    },
  },
  {
    name: 'firstSlot never decreases',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [voteRecord(1), voteRecord(2), voteRecord(3)]);
      log.truncate(3);
      log.truncate(2);
      assert.equal(log.info().firstSlot, 3);
      await appendRecords(log, []); // An append makes the truncation durable.
      const reopened = await reopenLog(log, open);
      assert.equal(reopened.info.firstSlot, 3);
      reopened.log.truncate(1);
      assert.equal(reopened.log.info().firstSlot, 3);
    },
  },
  {
    name: 'truncate may go past the last stored slot',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [voteRecord(1), voteRecord(2)]);
      log.truncate(1_000);
      assert.equal(log.info().lastSlot, 0);
      await appendRecords(log, [voteRecord(1_000), voteRecord(1_001)]);
      const reopened = await reopenLog(log, open);
      assert.deepEqual(votesOf(reopened.records), [voteRecord(1_000), voteRecord(1_001)]);
      assert.equal(reopened.info.firstSlot, 1_000);
      assert.equal(reopened.info.lastSlot, 1_001);
    },
  },
  {
    name: 'truncate takes effect at once and lets appends in flight complete',
    async run(open) {
      const log = await openTestLog(open);
      const appends = range(1, 50).map((slot) => appendRecords(log, [voteRecord(slot, 1, 30_000)]));
      for (const slot of range(1, 50)) log.truncate(slot);
      assert.equal(log.info().firstSlot, 50);
      await Promise.all(appends);
      await appendRecords(log, []); // An append makes the truncation durable.
      const { records } = await reopenLog(log, open);
      assert.deepEqual(votesOf(records), [voteRecord(50, 1, 30_000)]);
    },
  },
  {
    name: 'close waits for every append, then unlocks the store',
    async run(open) {
      const log = await openTestLog(open);
      let durableCount = 0;
      for (const slot of range(1, 30)) {
        log.append([voteRecord(slot, 1, 50_000)], (error) => {
          if (error === undefined) durableCount += 1;
        });
      }
      await log.close();
      assert.equal(durableCount, 30);
      const reopened = await openAndRecover(open);
      assert.equal(withoutPromises(reopened.records).length, 30);
      await reopened.log.close();
    },
  },
  {
    name: 'close is idempotent',
    async run(open) {
      const log = await openTestLog(open);
      await appendRecords(log, [voteRecord(1)]);
      await Promise.all([log.close(), log.close()]);
      const reopened = await openAndRecover(open);
      await log.close();
      await appendRecords(reopened.log, [voteRecord(2)]);
      await assert.rejects(open(), { code: 'RSL_STORAGE_LOCKED' });
      await reopened.log.close();
    },
  },
  {
    name: 'reopening a store repeatedly does not change its records',
    async run(open) {
      for (const startCount of range(1, 5)) {
        const { log, records } = await openAndRecover(open);
        assert.equal(withoutPromises(records).length, startCount - 1);
        await appendRecords(log, [{ kind: 'start', count: startCount, nonce: startCount }]);
        await log.close();
      }
      for (const _ of range(1, 3)) {
        const { log, records } = await openAndRecover(open);
        assert.equal(withoutPromises(records).length, 5);
        await log.close();
      }
    },
  },
];
