import { expect, test } from 'vitest';
import { runSeeds, type Wanted } from './run-seeds.ts';

const drawn = { replicas: 3, faults: {}, machine: 'digest', beyond: false } as const;
const failure = { kind: 'safety', message: 'lost', step: 1, atMs: 1 } as const;

/** Seed 3 fails, and each takes a minute. */
async function ran(wanted: Partial<Wanted>) {
  const told: number[] = [];
  let seconds = 0;
  const usual = { first: 1, seeds: 4, fresh: 70, jobs: 1, minutes: undefined, keepsGoing: false };
  const { held, which } = await runSeeds(
    { ...usual, with: {}, ...wanted },
    {
      run: async (one) => {
        seconds += 60;
        const outcome = { case: one, drawn, operations: 0, unjudged: 0 };
        return one.seed === 3 ? { ...outcome, failure } : outcome;
      },
      failed: (outcome) => told.push(outcome.case.seed),
      seconds: () => seconds,
      signal: new AbortController().signal,
    },
  );
  return { held: held.map((outcome) => outcome.case.seed), told, which };
}

test('the first seed that fails ends a run', async () => {
  expect(await ran({})).toMatchObject({ held: [1, 2], told: [3] });
});

test('a run that keeps going names what failed, and does not count it', async () => {
  expect(await ran({ keepsGoing: true, minutes: 6, with: { dayMsMax: 1 } })).toEqual({
    held: [1, 2, 4, 70, 71],
    told: [3],
    which: '1–4, 70–71, not 3, long',
  });
});

test('fresh seeds have their turn though the fixed ones would take all the time', async () => {
  expect((await ran({ first: 10, seeds: 200, minutes: 5 })).which).toBe('10–12, 70–71');
});
