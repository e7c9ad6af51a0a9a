/** Tests of the simulator tool that need several long seeds. */
import type { FaultProfile } from '@rsl/simulator';
import { expect, test } from 'vitest';
import { runSeed } from '../run-seed.ts';

test('seeds save, truncate, fetch and install under snapshot disk faults', async () => {
  const faults = {
    snapshotDiskFull: 3,
    snapshotReadError: 3,
    snapshotCorruption: 3,
    wipe: 2,
  } satisfies Partial<FaultProfile>;
  const sum = { saves: 0, truncations: 0, fetches: 0, installs: 0 };
  const hits = new Set<string>();
  for (const seed of [1, 2, 3]) {
    const { report } = await runSeed({ seed, durationMs: 20_000, faultPhaseMs: 10_000, faults });
    if (report?.snapshots === undefined) throw new Error(`seed ${seed} has no snapshot report`);
    const { faultHits, ...counts } = report.snapshots;
    for (const name of ['saves', 'truncations', 'fetches', 'installs'] as const)
      sum[name] += counts[name];
    for (const name of Object.keys(faultHits)) hits.add(name);
  }
  for (const count of Object.values(sum)) expect(count).toBeGreaterThan(0);
  expect([...hits]).toEqual(expect.arrayContaining(['full in a save']));
});

test('a coverSnapshots seed fails if a required event never happens', async () => {
  const short = { seed: 1, coverSnapshots: true, durationMs: 1, faultPhaseMs: 1_000 };
  const { failure } = await runSeed({ ...short, faults: { crash: 0 } });
  expect(failure?.message).toMatch(/missing snapshot coverage: .*crashes/);
});

test('a seed continues until canStop returns true', async () => {
  const { Simulation } = await import('@rsl/simulator');
  const calls: number[] = [];
  const canStop = ({ rounds }: { readonly rounds: number }): boolean => calls.push(rounds) === 3;
  const { rounds } = await new Simulation({ seed: 1, safetyOnly: false, canStop }).run();
  expect(calls).toEqual([rounds - 2, rounds - 1, rounds]);
});
