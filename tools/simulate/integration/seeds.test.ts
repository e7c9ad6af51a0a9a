/** Tests of the simulator tool that need several long seeds. */
import { expect, test } from 'vitest';
import { outcomeOf } from '../seed.ts';

test('seeds save, cut, fetch and install, and their shelves are bad', async () => {
  const faults = { shelfFull: 3, shelfReadError: 3, shelfRot: 3, wipe: 2 } as const;
  const sum = { saves: 0, cuts: 0, fetches: 0, installs: 0 };
  const all = new Set<string>();
  for (const seed of [1, 2, 3]) {
    const { report } = await outcomeOf({ seed, durationMs: 20_000, stormMs: 10_000, faults });
    if (report?.snapshots === undefined) throw new Error(`seed ${seed} says nothing of snapshots`);
    const { met, ...counts } = report.snapshots;
    for (const name of ['saves', 'cuts', 'fetches', 'installs'] as const) sum[name] += counts[name];
    for (const name of Object.keys(met)) all.add(name);
  }
  for (const count of Object.values(sum)) expect(count).toBeGreaterThan(0);
  expect([...all]).toEqual(expect.arrayContaining(['full in a save']));
});

test('a crossing seed fails if something has not happened in it', async () => {
  const short = { seed: 1, crossing: true, durationMs: 1, stormMs: 1_000 };
  const { failure } = await outcomeOf({ ...short, faults: { crash: 0 } });
  expect(failure?.message).toMatch(/none of: .*crashes/);
});

test('a seed goes on until it is enough', async () => {
  const { Simulation } = await import('@rsl/core/testing');
  const asked: number[] = [];
  const isEnough = ({ rounds }: { readonly rounds: number }): boolean => asked.push(rounds) === 3;
  const { rounds } = await new Simulation({ seed: 1, beyond: false, isEnough }).run();
  expect(asked).toEqual([rounds - 2, rounds - 1, rounds]);
});
