/** Checks that simulations with worker engines are deterministic. */
import { Simulation } from '@rsl/simulator';
import { expect, test } from 'vitest';

// These buffers are small enough to fill up whenever a state machine stalls.
const limits = { slotRingBytesMax: 4_096, stagedBytesMax: 4_096 };
const shortRun = { durationMs: 10_000, faultPhaseMs: 4_000, useWorker: true, limits };

test('the same seed produces the same report with worker engines', async () => {
  const first = await new Simulation({ seed: 7, ...shortRun }).run();
  const second = await new Simulation({ seed: 7, ...shortRun }).run();
  expect(second).toEqual(first);
});
