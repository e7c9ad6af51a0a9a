/** Tests of the simulator tool that need several long seeds. */
import { expect, test } from 'vitest';
import { runSeed } from '../run-seed.ts';

test('a coverSnapshots seed continues until every snapshot event has happened', async () => {
  const seedCase = { seed: 1, coverSnapshots: true, replicas: 3, faultPhaseMs: 4_000 };
  const { failure, report } = await runSeed({ ...seedCase, faults: { snapshotLoss: 3 } });
  expect(failure).toBeUndefined();
  expect(Object.values(report?.snapshots ?? { missing: 0 })).not.toContain(0);
});

test('a coverSnapshots seed fails if a required event never happens', async () => {
  const short = { seed: 1, coverSnapshots: true, durationMs: 1, faultPhaseMs: 1_000 };
  const { failure } = await runSeed({ ...short, faults: { crash: 0 } });
  expect(failure?.message).toMatch(/missing snapshot coverage: .*crashes/);
});

test('a seed continues until canStop returns true', async () => {
  const { Simulation } = await import('@rsl/simulator/internal');
  const calls: number[] = [];
  const canStop = ({ rounds }: { readonly rounds: number }): boolean => calls.push(rounds) === 3;
  const { rounds } = await new Simulation({
    seed: 1,
    replicas: 3,
    safetyOnly: false,
    durationMs: 1,
    faultPhaseMs: 100,
    canStop,
  }).run();
  expect(calls).toEqual([rounds - 2, rounds - 1, rounds]);
});
