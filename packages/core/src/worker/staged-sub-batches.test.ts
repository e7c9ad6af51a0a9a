/** Tests that staged sub-batches stay bound to their ballot, and the credit accounting. */
import { expect, test } from 'vitest';
import { encodeSubBatch } from '../codec/sub-batch.ts';
import type { Ballot } from '../paxos/ballot.ts';
import { StagedSubBatches, StagingCredit } from './staged-sub-batches.ts';

const ballot = (round: number): Ballot => ({ configuration: 1, round, proposer: 1 });

/** Encodes `count` one-byte commands. */
const subBatch = (firstSequence: number, count = 1): Uint8Array =>
  encodeSubBatch(
    { origin: 1, runId: 7, firstSequence },
    Array.from({ length: count }, () => Uint8Array.of(1)),
  );

function createFixture(bytesMax = 1_000) {
  const memory = new SharedArrayBuffer(4);
  return { staged: new StagedSubBatches(7, memory), credit: new StagingCredit(memory, bytesMax) };
}

test('never hands commands staged for one leader to another', () => {
  // The application resends them itself, so they would execute twice.
  const { staged } = createFixture();
  staged.add(ballot(1), subBatch(1));
  staged.add(ballot(2), subBatch(2));
  expect(staged.takeSubBatches(ballot(2), 10, 1_000)).toEqual([subBatch(2)]);
  staged.add(ballot(2), subBatch(3));
  expect(staged.takeSubBatches(ballot(3), 10, 1_000)).toEqual([]);
  expect(staged.droppedCount).toBe(2);
});

test('abandonOlderBallots drops the sub-batches of lower ballots', () => {
  const { staged } = createFixture();
  staged.add(ballot(1), subBatch(1));
  staged.add(ballot(2), subBatch(2));
  staged.abandonOlderBallots(ballot(2));
  expect(staged.takeSubBatches(ballot(2), 10, 1_000)).toEqual([subBatch(2)]);
});

test('takes as many sub-batches as fit, and at least one', () => {
  const { staged } = createFixture();
  for (const first of [1, 6, 11]) staged.add(ballot(1), subBatch(first, 5));
  expect(staged.takeSubBatches(ballot(1), 1, 1)).toHaveLength(1);
  expect(staged.takeSubBatches(ballot(1), 9, 1_000)).toHaveLength(1);
  expect(staged.takeSubBatches(ballot(1), 9, 1_000)).toHaveLength(1);
  expect(staged.takeSubBatches(ballot(1), 9, 1_000)).toEqual([]);
});

test('returns credit for sub-batches that are taken or dropped', () => {
  const { credit, staged } = createFixture(100);
  const stageSubBatch = (round: number, bytes: Uint8Array): void => {
    credit.consume(bytes.length);
    staged.add(ballot(round), bytes);
  };
  const { length } = subBatch(1);
  stageSubBatch(1, subBatch(1));
  stageSubBatch(2, subBatch(2));
  expect(credit.availableBytes).toBe(100 - 2 * length);
  staged.takeSubBatches(ballot(2), 10, 1_000);
  expect(credit.availableBytes).toBe(100);
  expect(staged.bytes).toBe(0);
});

test('filters every sub-batch when ballots are mixed, even if the first matches', () => {
  const { staged } = createFixture();
  for (const round of [2, 3, 2]) staged.add(ballot(round), subBatch(round));
  staged.abandonOlderBallots(ballot(1));
  expect(staged.takeSubBatches(ballot(2), 10, 1_000)).toEqual([subBatch(2), subBatch(2)]);
  for (const round of [1, 2, 3]) staged.add(ballot(round), subBatch(round));
  staged.abandonOlderBallots(ballot(2));
  expect(staged.takeSubBatches(ballot(2), 10, 1_000)).toEqual([subBatch(2)]);
});
