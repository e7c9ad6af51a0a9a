/**
 * Seeds with constant membership changes, frame loss and replica loss, which
 * `npm run mutants -- --simulated` runs. Which seed catches a mutant depends on the traces.
 */
import type { FaultProfile } from '@rsl/simulator';
import { test } from 'vitest';
import { runSeed } from './run-seed.ts';

const faults = {
  membershipChange: 3,
  replicaLoss: 3,
  wipe: 1,
  loss: 3,
  delay: 2,
} satisfies Partial<FaultProfile>;

for (let seed = 1; seed <= 12; seed += 1) {
  test(`seed ${seed}`, async () => {
    const seedCase = {
      seed,
      faults,
      machine: 'digest',
      mode: 'inline',
      stateOnDisk: false,
      durationMs: 10_000,
      safetyOnly: false,
      // Bursts of large commands would take most of the time.
      boundaryLimits: false,
      finiteBandwidth: false,
      multicalls: false,
    } as const;
    const { failure } = await runSeed(seedCase);
    if (failure !== undefined) throw new Error(failure.message);
  });
}
