/** The simulations of chosen faults that need much time, many rounds or many replicas. */
import type { FaultProfile } from '@rsl/simulator';
import { Simulation } from '@rsl/simulator/internal';
import { expect, test } from 'vitest';
import { simulateUntil } from './simulate-until.ts';

const hangTimeoutMs = 1_800_000;

test(
  'a group of 25 replicas survives crashes and partitions',
  async () => {
    const timings = {
      tickMs: 100,
      heartbeatMs: 200,
      electionTimeoutMsMin: 800,
      statusIntervalMs: 2_000,
      quiesceAfterMs: 0,
    };
    await simulateUntil(
      { crash: 3, partition: 3 },
      (['crash', 'partition'] as const).map(
        (kind) =>
          ({ acknowledged, faults, voterCounts }) =>
            voterCounts[0] === 25 && acknowledged > 0 && (faults[kind] ?? 0) > 0,
      ),
      { replicas: 25, timings, clients: 4 },
    );
  },
  hangTimeoutMs,
);

test('a long run with rare faults passes', { timeout: hangTimeoutMs }, async () => {
  const faults = { crash: 3, isolate: 3 } satisfies Partial<FaultProfile>;
  const soakMsMax = 200_000;
  const options = { seed: 2, faults, soakMsMax, replicas: 3, safetyOnly: false, durationMs: 1 };
  const { simulatedMs, acknowledged } = await new Simulation(options).run();
  expect(simulatedMs).toBeGreaterThan(soakMsMax / 4);
  expect(acknowledged).toBeGreaterThanOrEqual(10);
});
