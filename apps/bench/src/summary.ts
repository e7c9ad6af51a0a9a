/** Summarizes the runs of a workload. The summary is what `--json` prints. */
import { cpus } from 'node:os';
import {
  type CoresUsed,
  type CpuPerCommand,
  cpuPerCommand,
  type ThreadCores,
} from './cpu-usage.ts';
import { LatencyHistogram } from './load/latency-histogram.ts';
import type { GroupMeasurement } from './local-group.ts';
import { mean, roundTo, sum } from './math.ts';
import type { Breakdown, Trace } from './stages/breakdown.ts';
import type { Measurement, Workload } from './workload.ts';

export interface PerformanceStats {
  readonly commandsPerSecond: number;
  readonly p50Us: number;
  readonly p99Us: number;
  readonly p999Us: number;
  readonly maxUs: number;
}

export interface CostStats extends PerformanceStats, CpuPerCommand {}

export interface RunStats extends CostStats {
  /** The rate at which all clients together scheduled commands. Zero without `--rate`. */
  readonly offeredPerSecond: number;
  /** The memory use of each replica, leader first. */
  readonly memoryMiB: readonly number[];
  readonly completedPer100Ms: readonly number[];
}

/** One point of the latency/throughput curve. */
export interface CurvePoint extends PerformanceStats {
  readonly inFlight: number;
}

export interface Percentile {
  readonly percent: number;
  readonly us: number;
  readonly baselineUs?: number;
}

const percents = [50, 75, 90, 95, 99, 99.5, 99.9, 99.95, 99.99];

/** The inherited `CostStats` fields come from the run with the median throughput. */
export interface WorkloadSummary extends CostStats {
  readonly workload: Workload;
  /** The lowest and highest throughput of any run. */
  readonly throughputRange: readonly [number, number];
  readonly errors: number;
  readonly firstError?: string;
  readonly runs: readonly RunStats[];
  /** Latency percentiles over all runs together, alongside the same percentiles of `baseline`. */
  readonly percentiles: readonly Percentile[];
  /** The stages of the calls in an extra, traced run. */
  readonly breakdown: Breakdown;
  /** Those of the median run. */
  readonly threadCores: ThreadCores;
  /**
   * Runs of the same I/O without consensus, made before and after `runs`. Empty when measuring
   * external servers (`--group`).
   */
  readonly baseline: readonly PerformanceStats[];
  /** The median throughput divided by the mean throughput of the baseline. */
  readonly baselineRatio?: number;
  readonly machine: { readonly node: string; readonly processors: string };
}

export function describeMachine(): WorkloadSummary['machine'] {
  return { node: process.version, processors: `${cpus().length} cores of ${cpus()[0]?.model}` };
}

export function computeStats({ completed, latencies, ms }: Measurement): PerformanceStats {
  const histogram = LatencyHistogram.merge([latencies]);
  return {
    commandsPerSecond: Math.round((1_000 * completed) / ms),
    p50Us: histogram.percentileUs(50),
    p99Us: histogram.percentileUs(99),
    p999Us: histogram.percentileUs(99.9),
    maxUs: histogram.maxUs,
  };
}

export function computeCostStats(run: Measurement & CoresUsed): CostStats {
  return { ...computeStats(run), ...cpuPerCommand(run, (1_000 * run.completed) / run.ms) };
}

export interface GroupResults {
  readonly runs: readonly GroupMeasurement[];
  readonly trace: Trace;
}

export function summarizeRuns(
  workload: Workload,
  { runs: results, trace }: GroupResults,
  baselines: readonly Measurement[],
): WorkloadSummary {
  const runs = results.map((run) => ({
    ...computeCostStats(run),
    offeredPerSecond: Math.round(run.offeredPerSecond ?? 0),
    memoryMiB: run.memoryMiB,
    completedPer100Ms: run.completedPer100Ms,
  }));
  const sorted = runs.toSorted((a, b) => a.commandsPerSecond - b.commandsPerSecond);
  const [lowest, highest] = [sorted[0], sorted.at(-1)];
  const median = sorted[Math.floor(sorted.length / 2)];
  if (lowest === undefined || highest === undefined || median === undefined) {
    throw new Error('expected at least one run');
  }
  const baseline = baselines.map(computeStats);
  const medianResult = results[runs.indexOf(median)] as GroupMeasurement;
  const ratio = median.commandsPerSecond / mean(baseline.map((stats) => stats.commandsPerSecond));
  const checked = [...results, ...trace.measurements];
  const firstError = checked.find((run) => run.firstError !== undefined)?.firstError;
  return {
    ...computeCostStats(medianResult),
    workload,
    throughputRange: [lowest.commandsPerSecond, highest.commandsPerSecond],
    errors: sum(checked.map((run) => run.errors)),
    ...(firstError === undefined ? {} : { firstError }),
    runs,
    percentiles: computePercentiles(results, baselines),
    breakdown: trace.breakdown,
    threadCores: medianResult.threadCores,
    baseline,
    ...(baseline.length === 0 ? {} : { baselineRatio: roundTo(ratio, 3) }),
    machine: describeMachine(),
  };
}

function computePercentiles(
  results: readonly Measurement[],
  baselines: readonly Measurement[],
): Percentile[] {
  const groupHistogram = LatencyHistogram.merge(results.map(({ latencies }) => latencies));
  const baselineHistogram = LatencyHistogram.merge(baselines.map(({ latencies }) => latencies));
  return percents.map((percent) => ({
    percent,
    us: groupHistogram.percentileUs(percent),
    ...(baselines.length === 0 ? {} : { baselineUs: baselineHistogram.percentileUs(percent) }),
  }));
}
