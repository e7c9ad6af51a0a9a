/**
 * A few short simulations, copied into every sandbox as a test file. Their result is reported for
 * information only, because random seeds do not find every broken rule.
 */
import { Simulation } from '@rsl/core/simulator';
import { test } from 'vitest';

for (const seed of [1, 2, 3]) {
  test(`seed ${seed}`, { timeout: 60_000 }, async () => {
    await new Simulation({ seed, durationMs: 10_000, faultPhaseMs: 4_000 }).run();
  });
}
