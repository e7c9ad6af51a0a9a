import { cpus } from 'node:os';
import type { ReplicaMetrics } from '@rsl/core';
import { LatencyHistogram } from './load/latency-histogram.ts';
import type { GroupMeasurement } from './local-group.ts';
import type { Measurement, Workload } from './workload.ts';

/** Of one measurement; `Us` is microseconds. */
export interface PerformanceStats {
  readonly commandsPerSecond: number;
  readonly p50Us: number;
  readonly p99Us: number;
  readonly p999Us: number;
  readonly maxUs: number;
}

export interface RunStats extends PerformanceStats {
  /** The rate at which all clients together scheduled commands. Zero without `--rate`. */
  readonly offeredPerSecond: number;
  readonly clientCores: number;
  readonly cores: readonly number[];
  /** Of each replica’s process, the leader’s first. */
  readonly memoryMiB: readonly number[];
  /** Answered in each tenth of a second. */
  readonly completedPer100Ms: readonly number[];
}

/** A measurement with another number of commands in flight. */
export interface CurvePoint extends PerformanceStats {
  readonly inFlight: number;
}

/** So many percent of all commands took so long at most. */
export interface Percentile {
  readonly percent: number;
  readonly us: number;
  /** Nothing without a yardstick. */
  readonly baselineUs?: number;
}

const percents = [50, 75, 90, 95, 99, 99.5, 99.9, 99.95, 99.99];

export interface WorkloadSummary extends PerformanceStats {
  readonly workload: Workload;
  /** Lowest and highest of the runs. */
  readonly throughputRange: readonly [number, number];
  readonly errors: number;
  readonly firstError?: string;
  readonly runs: readonly RunStats[];
  /** Of all runs, against both yardsticks. */
  readonly percentiles: readonly Percentile[];
  /** What the leader measured by itself in the run in the middle. */
  readonly leader: ReplicaMetrics | undefined;
  /** Before and after; none if the replicas are elsewhere. */
  readonly baseline: readonly PerformanceStats[];
  /** The median against the mean of both yardsticks. */
  readonly baselineRatio?: number;
  readonly machine: { readonly node: string; readonly processors: string };
}

export function computeStats({ done, latencies, ms }: Measurement): PerformanceStats {
  const all = LatencyHistogram.merge([latencies]);
  return {
    commandsPerSecond: Math.round((1_000 * done) / ms),
    p50Us: all.percentile(50),
    p99Us: all.percentile(99),
    p999Us: all.percentile(99.9),
    maxUs: all.max,
  };
}

/** The run in the middle speaks for all of them. */
export function summarizeRuns(
  workload: Workload,
  seen: readonly GroupMeasurement[],
  bare: readonly Measurement[],
): WorkloadSummary {
  const runs = seen.map((one) => {
    return {
      ...computeStats(one),
      offeredPerSecond: Math.round(one.offeredPerSecond ?? 0),
      clientCores: one.cores,
      cores: one.replicaCores,
      memoryMiB: one.memoryMiB,
      completedPer100Ms: one.completedPer100Ms,
    };
  });
  const sorted = runs.toSorted((a, b) => a.commandsPerSecond - b.commandsPerSecond);
  const [lowest, highest] = [sorted[0], sorted.at(-1)];
  const median = sorted[Math.floor(sorted.length / 2)];
  if (lowest === undefined || highest === undefined || median === undefined) {
    throw new Error('nothing was measured');
  }
  const baseline = bare.map(computeStats);
  const { commandsPerSecond, maxUs, p50Us, p999Us, p99Us } = median;
  const firstError = seen.find((one) => one.firstError !== undefined)?.firstError;
  return {
    commandsPerSecond,
    p50Us,
    p99Us,
    p999Us,
    maxUs,
    workload,
    throughputRange: [lowest.commandsPerSecond, highest.commandsPerSecond],
    errors: seen.reduce((sum, one) => sum + one.errors, 0),
    ...(firstError === undefined ? {} : { firstError }),
    runs,
    percentiles: percentilesOf(seen, bare),
    leader: seen[runs.indexOf(median)]?.leader,
    baseline,
    ...ratioTo(baseline, commandsPerSecond),
    machine: { node: process.version, processors: `${cpus().length} × ${cpus()[0]?.model}` },
  };
}

function ratioTo(
  yardstick: readonly PerformanceStats[],
  commandsPerSecond: number,
): Pick<WorkloadSummary, 'baselineRatio'> {
  if (yardstick.length === 0) return {};
  const could = yardstick.reduce((sum, one) => sum + one.commandsPerSecond, 0) / yardstick.length;
  return { baselineRatio: Number((commandsPerSecond / could).toFixed(3)) };
}

function percentilesOf(seen: readonly Measurement[], bare: readonly Measurement[]): Percentile[] {
  const ours = latenciesOf(seen);
  if (bare.length === 0)
    return percents.map((percent) => ({ percent, us: ours.percentile(percent) }));
  const yardstick = latenciesOf(bare);
  return percents.map((percent) => {
    return { percent, us: ours.percentile(percent), baselineUs: yardstick.percentile(percent) };
  });
}

const latenciesOf = (seen: readonly Measurement[]): LatencyHistogram =>
  LatencyHistogram.merge(seen.map((one) => one.latencies));
