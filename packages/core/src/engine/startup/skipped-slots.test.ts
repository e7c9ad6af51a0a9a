/** Tests which slots a replica skips after its log was truncated or has lost its tail. */
import { expect, test } from 'vitest';
import { defaultLimits } from '../../limits.ts';
import { zeroBallot } from '../../paxos/ballot.ts';
import { silentLogger } from '../../system/silent-logger.ts';
import type { RecoveredState } from '../recovery.ts';
import { planSkips } from './skipped-slots.ts';

const none = new Set<number>();
const noSkips = { skip: none, unskip: none, without: none };

test('keeps skipping a slot in the lost tail, and forgets one far beyond it (P7)', () => {
  const recovered = {
    info: { lastSlot: 3, lostTail: { through: 50_000, ballot: zeroBallot } },
    restored: { firstSlot: 1, decidedThrough: 3 },
    skippedSlots: [40_000, 90_000],
  } as unknown as RecoveredState;
  const context = { limits: defaultLimits, logger: silentLogger };
  expect(planSkips({ append: () => {} }, recovered, noSkips, context).slots).toEqual([40_000]);
});

test('ignores a new slot that is truncated', () => {
  const recovered = {
    info: { lastSlot: 8 },
    restored: { firstSlot: 4, decidedThrough: 8 },
    skippedSlots: [],
  } as unknown as RecoveredState;
  const options = { ...noSkips, skip: new Set([3, 4]) };
  const context = { limits: defaultLimits, logger: silentLogger };
  expect(planSkips({ append: () => {} }, recovered, options, context).slots).toEqual([4]);
});
