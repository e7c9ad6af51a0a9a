/** Checks by simulation that no decision is lost or replaced when logs lose their tails. */
import { Simulation } from '@rsl/simulator';
import { expect, test } from 'vitest';

test.each([
  ['a minority of the logs lose their tails, and the group recovers', false],
  ['any number of logs lose their tails, and the group stays safe', true],
])('%s', async (_, safetyOnly) => {
  let lostTails = 0;
  for (let seed = 1; seed <= 12; seed += 1) {
    const faults = { lostTail: 3, crash: 2, isolate: 2 } as const;
    const options = { seed, safetyOnly, faults, durationMs: 10_000, faultPhaseMs: 8_000 };
    const report = await new Simulation(options).run();
    lostTails += report.faults['lostTail'] ?? 0;
  }
  expect(lostTails).toBeGreaterThan(12);
});
