/** Simulations of many seeds or of long lives. The smoke tests are in ../simulate.test.ts. */
import { crc32 } from 'node:zlib';
import { Simulation } from '@rsl/core/simulator';
import { expect, test } from 'vitest';

const short = { durationMs: 10_000, faultPhaseMs: 4_000 };

test('seeds 1 to 20 hold, and give the traces they always gave', async () => {
  // The same on every machine and in every build: contracts must not change what happens. A change
  // of the protocol changes the hash; update it in the same commit.
  let hash = 0;
  for (let seed = 1; seed <= 20; seed += 1) {
    const report = await new Simulation({ seed, ...short }).run();
    if (!report.safetyOnly) expect(report.acknowledged).toBeGreaterThan(20);
    hash = crc32(report.traceHash, hash);
  }
  expect(hash.toString(16).padStart(8, '0')).toBe('2042c5e9');
});

test('a group does its work for hours, and seldom anything is wrong', async () => {
  const faults = { crash: 3, isolate: 3 } as const;
  const soakMsMax = 1_200_000;
  const { simulatedMs, executed, ...report } = await new Simulation({
    seed: 2,
    faults,
    soakMsMax,
  }).run();
  expect(simulatedMs).toBeGreaterThan(soakMsMax / 4);
  expect(executed).toBeGreaterThanOrEqual(500);
  expect(report.faults['crash']).toBeGreaterThan(0);
});

test('with engines apart seeds 1 to 20 hold', async () => {
  // Buffers so small that they fill up whenever a state machine stalls.
  const limits = { slotRingBytesMax: 4_096, stagedBytesMax: 4_096 };
  for (let seed = 1; seed <= 20; seed += 1) {
    const report = await new Simulation({ seed, ...short, useWorker: true, limits }).run();
    if (!report.safetyOnly) expect(report.acknowledged, `seed ${seed}`).toBeGreaterThan(20);
  }
});
