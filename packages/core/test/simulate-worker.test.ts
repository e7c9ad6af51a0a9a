import { Simulation } from '@rsl/core/simulator';
import { expect, test } from 'vitest';

// So little memory between the halves that it is full whenever a state machine stands still.
const limits = { slotRingBytesMax: 4_096, stagedBytesMax: 4_096 };
const short = { durationMs: 10_000, faultPhaseMs: 4_000, useWorker: true, limits };

test('with engines apart one seed gives one trace', async () => {
  const once = await new Simulation({ seed: 7, ...short }).run();
  const again = await new Simulation({ seed: 7, ...short }).run();
  expect(again).toEqual(once);
});
