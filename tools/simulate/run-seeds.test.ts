/** Tests of how a run chooses seeds and handles failures. */
import { expect, test } from 'vitest';
import { runSeeds, type RunSeedsOptions } from './run-seeds.ts';

const resolved = { replicas: 3, faults: {}, machine: 'digest', safetyOnly: false } as const;
const failure = { kind: 'safety', message: 'lost', step: 1, atMs: 1 } as const;

/** Runs fake seeds that take a minute each. Seed 3 fails. */
async function runFakeSeeds(options: Partial<RunSeedsOptions>) {
  const failed: number[] = [];
  let seconds = 0;
  const defaults = {
    firstSeed: 1,
    seeds: 4,
    firstFreshSeed: 70,
    jobs: 1,
    minutes: undefined,
    keepGoing: false,
  };
  const { passed, seedRanges } = await runSeeds(
    { ...defaults, overrides: {}, ...options },
    {
      run: async (seedCase) => {
        seconds += 60;
        const result = { case: seedCase, resolved, operations: 0, inconclusive: 0 };
        return seedCase.seed === 3 ? { ...result, failure } : result;
      },
      onFailure: (result) => failed.push(result.case.seed),
      elapsedSeconds: () => seconds,
      signal: new AbortController().signal,
    },
  );
  return { passed: passed.map((result) => result.case.seed), failed, seedRanges };
}

test('stops at the first failing seed', async () => {
  expect(await runFakeSeeds({})).toMatchObject({ passed: [1, 2], failed: [3] });
});

test('with keepGoing, reports a failing seed and excludes it from the results', async () => {
  expect(await runFakeSeeds({ keepGoing: true, minutes: 6, overrides: { soakMsMax: 1 } })).toEqual({
    passed: [1, 2, 4, 70, 71],
    failed: [3],
    seedRanges: '1–4, 70–71, not 3, long',
  });
});

test('reserves half of the time for fresh seeds', async () => {
  expect((await runFakeSeeds({ firstSeed: 10, seeds: 200, minutes: 5 })).seedRanges).toBe(
    '10–12, 70–71',
  );
});
