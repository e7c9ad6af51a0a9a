/** Tests when a leader lets its next batch grow. */
import { expect, test } from 'vitest';
import { BatchPacer } from './batch-pacer.ts';

const small = { bytes: 100, commands: 8 };

/** Returns a pacer whose slot 1 was decided after `roundTripMs`. */
function createPacer(roundTripMs: number): BatchPacer {
  const pacer = new BatchPacer();
  pacer.onProposed(1, small, true, 0);
  pacer.onDecided(1, roundTripMs);
  return pacer;
}

test('waits while a small batch is undecided, for at most 10 ms', () => {
  const pacer = createPacer(1);
  expect(pacer.shouldWait(100)).toBe(false);
  pacer.onProposed(2, small, true, 100);
  expect([109, 110].map((nowMs) => pacer.shouldWait(nowMs))).toEqual([true, false]);
  pacer.onDecided(2, 105);
  expect(pacer.shouldWait(105)).toBe(false);
});

test.each([
  ['the round trip is long', 3, small, true, 100],
  ['the batch has few commands', 1, { bytes: 100, commands: 7 }, true, 100],
  ['the batch is large', 1, { bytes: 65_536, commands: 8 }, true, 100],
  ['the commands needed several batches', 1, small, false, 100],
  ['no decision was fast for 10 s', 1, small, true, 10_001],
])('pipelines if %s', (_, roundTripMs, batch, isOnlyBatch, nowMs) => {
  const pacer = createPacer(roundTripMs);
  pacer.onProposed(2, batch, isOnlyBatch, nowMs);
  expect(pacer.shouldWait(nowMs)).toBe(false);
});
