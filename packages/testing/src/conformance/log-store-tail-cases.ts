/**
 * Conformance cases for a LogStore with a lost tail: its newest records are missing even though
 * they were reported as durable.
 */
import assert from 'node:assert/strict';
import { compareBallots, type LogRecord, type VoteBounds } from '@rsl/core/protocol';
import { type ConformanceCase, unlessRejectedWith, withStoreCleanup } from './case.ts';
import type { LogStoreFactory, RecoveredLog } from './log-store-fixture.ts';
import { appendRecords, ballotOf, lastRecordOfKind, membershipOf } from './log-store-fixture.ts';
import {
  openAndRecover,
  reopenLog,
  voteRecord,
  votesOf,
  assertNewest,
  metadataRecords,
  promisedBy,
  truncateDurably,
} from './log-store-fixture.ts';

/** A new store for one test case, whose newest records can be destroyed. */
export interface LostTailLogStore {
  readonly open: LogStoreFactory;
  /**
   * Notes where the log ends now, and returns a function that destroys all later records. That
   * function must leave intact the store's separate record of how far the log is durable. Both
   * functions are called while the store is closed.
   */
  prepareTailLoss(this: void): () => void;
  /** Set this if the store promises to repair itself, so that RSL_LOG_CORRUPT fails the case. */
  readonly mustRepair?: boolean;
}

const survivingRecords: readonly LogRecord[] = [
  { kind: 'start', count: 1, nonce: 11 },
  { kind: 'configuration', membership: membershipOf(1) },
  voteRecord(1),
  { kind: 'decided-through', slot: 1 },
  voteRecord(2),
];

const lostMetadata = metadataRecords(2);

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
  compareBallots(promisedBy(records), ballotOf(round)) >= 0;

function assertCovers({ info, records }: RecoveredLog, lost: VoteBounds): void {
  const bounds = info.lostTail;
  assert.ok(
    bounds && bounds.through >= lost.through && compareBallots(bounds.ballot, lost.ballot) >= 0,
    `lostTail is ${JSON.stringify(bounds)}, which does not cover ${JSON.stringify(lost)}`,
  );
  assert.ok(
    compareBallots(bounds.ballot, promisedBy(records)) <= 0,
    'lostTail exceeds the promise',
  );
}

function assertRestored(recovered: RecoveredLog): void {
  assertCovers(recovered, lostTail);
  assert.ok(hasPromise(recovered, 5), 'the promise is restored');
  assertNewest(recovered.records, lostMetadata);
}

const repairCases: readonly ConformanceCase<LostTailLogStore>[] = [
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
      await truncateDurably(log, 3);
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
      await (await openAndRecover(store.open)).log.close();
      // The first loss reached slot 4 in round 3. This one reaches only slot 2, but in round 6.
      await writeAndLose(store, ({ log }) => appendRecords(log, [voteRecord(2, 6)]));
      const recovered = await openAndRecover(store.open);
      await recovered.log.close();
      assertCovers(recovered, { through: 4, ballot: ballotOf(6) });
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
  {
    name: 'restores firstSlot, and the promise that a lost vote implied',
    async run(store) {
      const { log } = await openAndRecover(store.open);
      await appendRecords(log, survivingRecords);
      await log.close();
      await writeAndLose(store, ({ log: reopened }) => {
        reopened.truncate(2);
        return appendRecords(reopened, [voteRecord(3, 4), voteRecord(4, 4)]);
      });
      const recovered = await openAndRecover(store.open);
      assert.equal(recovered.info.firstSlot, 2);
      assert.ok(hasPromise(recovered, 4), 'the promise is restored');
    },
  },
];

/**
 * Additional cases for stores whose newest records can be destroyed. The store must either repair
 * itself or refuse to open with RSL_LOG_CORRUPT.
 */
export const lostTailLogCases: readonly ConformanceCase<LostTailLogStore>[] = repairCases.map(
  ({ name, run }) => ({
    name,
    async run(store) {
      const testCase = withStoreCleanup({
        name,
        run: (open: LogStoreFactory) => run({ ...store, open }),
      });
      const running = testCase.run(store.open);
      await (store.mustRepair === true ? running : unlessRejectedWith('RSL_LOG_CORRUPT', running));
    },
  }),
);
