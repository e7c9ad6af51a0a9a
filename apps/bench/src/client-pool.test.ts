/** Tests how load is split among client processes and how their measurements are merged. */
import { expect, test } from 'vitest';
import { mergeMeasurements } from './client-pool.ts';
import { LatencyHistogram } from './load/latency-histogram.ts';
import { computeStats } from './summary.ts';
import { type Measurement, evenShareOf } from './workload.ts';

function createMeasurement(
  completed: number,
  latencyMs: number,
  overrides: Partial<Measurement>,
): Measurement {
  const latencies = new LatencyHistogram();
  latencies.record(latencyMs, completed);
  const defaults = {
    ms: 1_000,
    errors: 0,
    firstError: undefined,
    completedPer100Ms: [],
    cores: 0.25,
  };
  return { ...defaults, completed, latencies: latencies.encoded, ...overrides };
}

test('merges the measurements of several processes', () => {
  const merged = mergeMeasurements([
    createMeasurement(90, 1, { completedPer100Ms: [1, 2, 3] }),
    createMeasurement(10, 2, {
      completedPer100Ms: [4, 5],
      ms: 2_000,
      errors: 2,
      firstError: 'late',
    }),
  ]);
  expect(merged).toMatchObject({
    errors: 2,
    firstError: 'late',
    completedPer100Ms: [5, 7],
    cores: 0.5,
  });
  expect(computeStats(merged)).toMatchObject({ commandsPerSecond: 50, p50Us: 1_000, p99Us: 2_000 });
});

test('splits a total into integer shares that add up to it', () => {
  expect([0, 1, 2].map((i) => evenShareOf(8, i, 3))).toEqual([2, 3, 3]);
});
