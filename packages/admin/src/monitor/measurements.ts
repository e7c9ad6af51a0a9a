/** Derives rates and percentiles from the difference between two readings of the histograms. */
import type { HistogramTotals, ReplicaHistograms } from '@rsl/core';
import type { Measurements, Percentiles } from '../overview.ts';

export function computeMeasurements(
  before: ReplicaHistograms,
  after: ReplicaHistograms,
  elapsedMs: number,
): Measurements {
  const commands = after.batchCommands.sum - before.batchCommands.sum;
  const batches = after.batchCommands.count - before.batchCommands.count;
  return {
    commandsPerSecond: round((1_000 * commands) / Math.max(1, elapsedMs)),
    batchCommands: batches === 0 ? undefined : round(commands / batches),
    decideMs: percentilesMs(before.decideUs, after.decideUs),
    fsyncMs: percentilesMs(before.appendUs, after.appendUs),
  };
}

/**
 * Returns the percentiles of the samples recorded between two readings. Each is the upper bound of
 * its bucket, and so may be up to 25% too high.
 */
function percentilesMs(before: HistogramTotals, after: HistogramTotals): Percentiles | undefined {
  const samples = after.count - before.count;
  if (samples === 0) return undefined;
  const earlier = new Map(before.buckets);
  const percentile = (percent: number): number => {
    let remaining = (samples * percent) / 100;
    const bucket = after.buckets.find(([boundUs, count]) => {
      remaining -= count - (earlier.get(boundUs) ?? 0);
      return remaining <= 0;
    });
    return round((bucket?.[0] ?? 0) / 1_000);
  };
  return { p50: percentile(50), p90: percentile(90), p99: percentile(99) };
}

const round = (value: number): number => Number(value.toPrecision(4));
