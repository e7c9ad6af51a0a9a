/**
 * Conformance cases for a LogStore that repairs a lost tail, rather than failing to open. A log has
 * a lost tail if its newest records are missing even though they were reported as durable.
 */
import assert from 'node:assert/strict';
import type { LogRecord } from '@rsl/core/protocol';
import type { ConformanceCase } from './case.ts';
import type { LogStoreFactory, RecoveredLog } from './log-store-fixture.ts';
import { appendRecords, ballotOf, lastRecordOfKind, membershipOf } from './log-store-fixture.ts';
import { openAndRecover, reopenLog, voteRecord, votesOf } from './log-store-fixture.ts';

/** A new store for one test case, whose newest records can be destroyed. */
export interface LostTailLogStore {
  readonly open: LogStoreFactory;
  /**
   * Notes where the log ends now, and returns a function that destroys all later records. That
   * function must leave intact the store's separate record of how far the log is durable. Both
   * functions are called while the store is closed.
   */
  prepareTailLoss(this: void): () => void;
}

const survivingRecords: readonly LogRecord[] = [
  { kind: 'start', count: 1, nonce: 11 },
  { kind: 'configuration', membership: membershipOf(1) },
  voteRecord(1),
  { kind: 'decided-through', slot: 1 },
  voteRecord(2),
];

const lostMetadata: readonly LogRecord[] = [
  { kind: 'start', count: 2, nonce: 22 },
  { kind: 'configuration', membership: membershipOf(2) },
  { kind: 'lease', leaseMs: 250 },
];

const lostTail = { through: 4, ballot: ballotOf(3) };

/** Runs `write`, and then destroys what it wrote. Returns the log's position before the loss. */
async function writeAndLose(
  { open, prepareTailLoss }: LostTailLogStore,
  write: (recovered: RecoveredLog) => Promise<unknown>,
): Promise<number> {
  const loseTail = prepareTailLoss();
  const recovered = await openAndRecover(open);
  await write(recovered);
  const { position } = recovered.log.info();
  await recovered.log.close();
  loseTail();
  return position;
}

async function createLostTail(store: LostTailLogStore): Promise<number> {
  const { log } = await openAndRecover(store.open);
  await appendRecords(log, survivingRecords);
  await log.close();
  return writeAndLose(store, async ({ log: reopened }) => {
    await appendRecords(reopened, lostMetadata);
    const { round } = lostTail.ballot;
    for (const slot of [2, 3, 4]) await appendRecords(reopened, [voteRecord(slot, round)]);
    await appendRecords(reopened, [{ kind: 'decided-through', slot: 3 }]);
    await appendRecords(reopened, [{ kind: 'promise', ballot: ballotOf(5) }]);
  });
}

const hasPromise = ({ records }: RecoveredLog, round: number): boolean =>
  records.some((record) => record.kind === 'promise' && record.ballot.round === round);

function assertRestored(recovered: RecoveredLog): void {
  assert.deepEqual(recovered.info.lostTail, lostTail);
  assert.ok(hasPromise(recovered, 5), 'the promise is restored');
  for (const record of lostMetadata)
    assert.deepEqual(lastRecordOfKind(recovered.records, record.kind), record);
}

/** The requirements for a store that opens after it has lost its tail. */
export const lostTailLogCases: readonly ConformanceCase<LostTailLogStore>[] = [
  {
    name: 'reports a lost tail, and restores the position and the metadata, at every open',
    async run(store) {
      const position = await createLostTail(store);
      for (let opens = 0; opens < 2; opens++) {
        const recovered = await openAndRecover(store.open);
        await recovered.log.close();
        assertRestored(recovered);
        assert.equal(recovered.info.position, position);
        assert.deepEqual(votesOf(recovered.records), votesOf(survivingRecords));
        const decidedThrough = lastRecordOfKind(recovered.records, 'decided-through');
        assert.deepEqual(decidedThrough, { kind: 'decided-through', slot: 1 });
      }
    },
  },
  {
    name: 'still reports a lost tail after later appends and a truncation',
    async run(store) {
      await createLostTail(store);
      const { log } = await openAndRecover(store.open);
      const round = 4;
      const valueBytes = 30_000;
      for (let slot = 5; slot < 12; slot++)
        await appendRecords(log, [voteRecord(slot, round, valueBytes)]);
      log.truncate(3);
      const recovered = await reopenLog(log, store.open);
      await recovered.log.close();
      assertRestored(recovered);
      assert.equal(votesOf(recovered.records).length, 7);
    },
  },
  {
    name: 'includes an earlier lost tail in the bounds of a later one',
    async run(store) {
      await createLostTail(store);
      await (await store.open()).close();
      // The first loss reached slot 4 in round 3. This one reaches only slot 2, but in round 6.
      await writeAndLose(store, ({ log }) => appendRecords(log, [voteRecord(2, 6)]));
      const { log, info } = await openAndRecover(store.open);
      await log.close();
      assert.deepEqual(info.lostTail, { through: 4, ballot: ballotOf(6) });
    },
  },
  {
    name: 'forgets a lost tail and its promise when the store ID changes',
    async run(store) {
      await createLostTail(store);
      const { log } = await openAndRecover(store.open);
      await log.changeStoreId();
      const recovered = await reopenLog(log, store.open);
      await recovered.log.close();
      assert.equal(recovered.info.lostTail, undefined);
      assert.ok(!hasPromise(recovered, 5), 'the promise is discarded');
    },
  },
];
