import { expect, test } from 'vitest';
import { mergeMeasurements } from './client-pool.ts';
import { LatencyHistogram } from './load/latency-histogram.ts';
import { computeStats } from './summary.ts';
import { type Measurement, shareOf } from './workload.ts';

function seenOf(done: number, tookMs: number, more: Partial<Measurement>): Measurement {
  const latencies = new LatencyHistogram();
  latencies.record(tookMs, done);
  const rest = { ms: 1_000, errors: 0, firstError: undefined, completedPer100Ms: [], cores: 0.25 };
  return { ...rest, done, latencies: latencies.encoded, ...more };
}

test('what several processes have seen is one measurement', () => {
  const all = mergeMeasurements([
    seenOf(90, 1, { completedPer100Ms: [1, 2, 3] }),
    seenOf(10, 2, { completedPer100Ms: [4, 5], ms: 2_000, errors: 2, firstError: 'late' }),
  ]);
  expect(all).toMatchObject({
    errors: 2,
    firstError: 'late',
    completedPer100Ms: [5, 7],
    cores: 0.5,
  });
  expect(computeStats(all)).toMatchObject({ commandsPerSecond: 50, p50Us: 1_000, p99Us: 2_000 });
});

test('shares are whole, and all of it', () => {
  expect([0, 1, 2].map((i) => shareOf(8, i, 3))).toEqual([2, 3, 3]);
});
