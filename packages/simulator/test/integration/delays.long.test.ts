/** Tests the corners of the grid of delays. `delay-grid.long.test.ts` measures all of it. */
import { expect, test } from 'vitest';
import {
  fastFailoverMsMax,
  runWithDelaysFromStart,
  runWithSuddenDelays,
} from './delay-scenario.ts';

const corners = [
  { roundTripMs: 450, writeMs: 0.1 },
  { roundTripMs: 0.1, writeMs: 500 },
  { roundTripMs: 2_000, writeMs: 3_000 },
];

test.for(corners)('a leader stays when delays begin suddenly: %j', async (delays) => {
  const { laterFailoverMs, onsetElections } = await runWithSuddenDelays(delays);
  expect(onsetElections).toBeLessThanOrEqual(delays.roundTripMs < 1 ? 0 : 2);
  expect(laterFailoverMs).toBeLessThan(fastFailoverMsMax);
});

test('a group of five can be created with the longest delays', () =>
  runWithDelaysFromStart({ roundTripMs: 2_000, writeMs: 3_000 }, 5));
