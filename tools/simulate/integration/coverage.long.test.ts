/** The seeds whose coverage `npm run check -- coverage --simulation` measures. */
import { expect, test } from 'vitest';
import { runSeed } from '../run-seed.ts';

const seeds = Array.from({ length: 100 }, (_, i) => i + 1);

test.each(seeds)('seed %i passes', async (seed) => {
  const { failure } = await runSeed({ seed });
  expect(failure).toBeUndefined();
});
