/** The seeds whose coverage `npm run check -- coverage --simulation` measures. */
import { expect, test } from 'vitest';
import { runSeed } from '../run-seed.ts';

const seedCount = Number(process.env['RSL_COVERAGE_SEEDS'] ?? 100);
const seeds = Array.from({ length: seedCount }, (_, i) => i + 1);

test.each(seeds)('seed %i passes', async (seed) => {
  const { failure } = await runSeed({ seed });
  expect(failure).toBeUndefined();
});
