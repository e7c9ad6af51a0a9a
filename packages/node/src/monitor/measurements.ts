/** Derives a member's rates and percentiles from two readings of its histograms. */
import type { HistogramTotals, ReplicaHistograms } from '@rsl/core';
import type { Measurements, Percentiles } from './overview.ts';

/** A shorter period has too few samples, and a longer one says little about the present. */
const periodMsMin = 500;
const periodMsMax = 10_000;

export class Measurer {
  #previous: { readonly atMs: number; readonly histograms: ReplicaHistograms } | undefined;
  #measurements: Measurements | undefined;

  /** Returns the measurements since the previous call, if that was recent. */
  measure(histograms: ReplicaHistograms): Measurements | undefined {
    const [atMs, previous] = [performance.now(), this.#previous];
    const elapsedMs = atMs - (previous?.atMs ?? -Infinity);
    if (elapsedMs < periodMsMin) return this.#measurements;
    this.#previous = { atMs, histograms };
    const before = elapsedMs <= periodMsMax ? previous?.histograms : undefined;
    return (this.#measurements = before && computeMeasurements(before, histograms, elapsedMs));
  }
}

function computeMeasurements(
  before: ReplicaHistograms,
  after: ReplicaHistograms,
  elapsedMs: number,
): Measurements {
  const commands = after.batchCommands.sum - before.batchCommands.sum;
  const batches = after.batchCommands.count - before.batchCommands.count;
  return {
    commandsPerSecond: round((1_000 * commands) / elapsedMs),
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
