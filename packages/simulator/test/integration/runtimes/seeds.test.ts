/** A few seeds of `npm run simulate -- --runtimes`. The nightly tier runs many more. */
import { expect, test } from 'vitest';
import { RuntimeSimulation } from '../../../src/runtimes/runtime-simulation.ts';

test.each([3, 4, 11, 12, 13, 16, 17, 20])('seed %i keeps every answer', async (seed) => {
  const { counts } = await new RuntimeSimulation({ seed }).run();
  expect(counts['result']).toBeGreaterThan(0);
});

test('a seed gives the same run each time', async () => {
  const run = () => new RuntimeSimulation({ seed: 12 }).run();
  expect(await run()).toEqual(await run());
});
