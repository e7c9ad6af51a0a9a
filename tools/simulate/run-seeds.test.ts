import { expect, test } from 'vitest';
import { runSeeds, type RunSeedsOptions } from './run-seeds.ts';

const drawn = { replicas: 3, faults: {}, machine: 'digest', safetyOnly: false } as const;
const failure = { kind: 'safety', message: 'lost', step: 1, atMs: 1 } as const;

/** Seed 3 fails, and each takes a minute. */
async function ran(wanted: Partial<RunSeedsOptions>) {
  const told: number[] = [];
  let seconds = 0;
  const usual = {
    firstSeed: 1,
    seeds: 4,
    firstFreshSeed: 70,
    jobs: 1,
    minutes: undefined,
    keepGoing: false,
  };
  const { passed, seedRanges } = await runSeeds(
    { ...usual, overrides: {}, ...wanted },
    {
      run: async (one) => {
        seconds += 60;
        const outcome = { case: one, resolved: drawn, operations: 0, inconclusive: 0 };
        return one.seed === 3 ? { ...outcome, failure } : outcome;
      },
      onFailure: (outcome) => told.push(outcome.case.seed),
      elapsedSeconds: () => seconds,
      signal: new AbortController().signal,
    },
  );
  return { held: passed.map((outcome) => outcome.case.seed), told, which: seedRanges };
}

test('the first seed that fails ends a run', async () => {
  expect(await ran({})).toMatchObject({ held: [1, 2], told: [3] });
});

test('a run that keeps going names what failed, and does not count it', async () => {
  expect(await ran({ keepGoing: true, minutes: 6, overrides: { soakMsMax: 1 } })).toEqual({
    held: [1, 2, 4, 70, 71],
    told: [3],
    which: '1–4, 70–71, not 3, long',
  });
});

test('fresh seeds have their turn though the fixed ones would take all the time', async () => {
  expect((await ran({ firstSeed: 10, seeds: 200, minutes: 5 })).which).toBe('10–12, 70–71');
});
