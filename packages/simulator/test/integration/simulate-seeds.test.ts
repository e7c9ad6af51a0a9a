/** Multi-seed and long simulations. The smoke tests are in simulate.test.ts. */
import { crc32 } from 'node:zlib';
import type { FaultProfile } from '@rsl/simulator';
import { Simulation } from '@rsl/simulator/internal';
import { expect, test } from 'vitest';

const shortRun = { durationMs: 10_000, faultPhaseMs: 4_000 };
/** Each test needs over a minute of CPU time. One that times out runs on and breaks the next. */
const slow = { timeout: 600_000 };

test('seeds 1 to 8 pass and produce the golden traces', slow, async () => {
  // The hash is the same on every machine and in every build, since contracts must not affect
  // behaviour. If a change to a node or the simulator alters it, update it in the same commit.
  let hash = 0;
  let [watchResults, effects] = [0, 0];
  for (let seed = 1; seed <= 8; seed += 1) {
    const report = await new Simulation({ seed, ...shortRun }).run();
    if (!report.safetyOnly) expect(report.acknowledged).toBeGreaterThanOrEqual(10);
    hash = crc32(report.traceHash, hash);
    watchResults += report.watchResults;
    effects += report.effects;
  }
  expect(Math.min(watchResults, effects)).toBeGreaterThan(0);
  expect(hash.toString(16).padStart(8, '0')).toBe('5f18b0b7');
});

test('a long run with rare faults passes', slow, async () => {
  const faults = { crash: 3, isolate: 3 } satisfies Partial<FaultProfile>;
  const soakMsMax = 200_000;
  const options = { seed: 2, faults, soakMsMax, replicas: 3, safetyOnly: false, durationMs: 1 };
  const { simulatedMs, acknowledged } = await new Simulation(options).run();
  expect(simulatedMs).toBeGreaterThan(soakMsMax / 4);
  expect(acknowledged).toBeGreaterThanOrEqual(10);
});
