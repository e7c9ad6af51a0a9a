// A test file of `npm run mutants -- --simulated`: members change all the time, frames are lost,
// replicas are gone for good. Which seed notices a broken rule changes with the traces.
import { test } from 'vitest';
import { runSeed } from './run-seed.ts';

const faults = { membershipChange: 3, replicaLoss: 3, wipe: 1, loss: 3, delay: 2 } as const;

for (let seed = 1; seed <= 12; seed += 1) {
  test(`seed ${seed}`, { timeout: 60_000 }, async () => {
    const given = {
      seed,
      faults,
      machine: 'digest',
      durationMs: 10_000,
      safetyOnly: false,
    } as const;
    const { failure } = await runSeed(given);
    if (failure !== undefined) throw new Error(failure.message);
  });
}
