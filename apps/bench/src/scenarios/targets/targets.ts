/**
 * Performance targets for three replicas and a client on two cores; see docs/guide/performance.md.
 * Some targets are relative to the baseline, a program that does the same I/O without consensus.
 */
import { mean, median, roundTo } from '../../math.ts';
import type { WorkloadSummary } from '../../summary.ts';

export interface TargetResult {
  readonly metric: string;
  readonly measured: number;
  readonly target: string;
  readonly isMet: boolean;
}

export interface StandardWorkload {
  /** The command-line options for `rsl-bench`. */
  readonly options: string;
  evaluate(this: void, summary: WorkloadSummary): readonly TargetResult[];
}

function toResult(metric: string, value: number, target: string, isMet: boolean): TargetResult {
  return { metric, measured: roundTo(value, 3), target, isMet };
}

export const atLeast = (metric: string, value: number, min: number): TargetResult =>
  toResult(metric, value, `≥ ${min}`, value >= min);

const throughputAtLeast = ({ commandsPerSecond }: WorkloadSummary, min: number): TargetResult =>
  atLeast('commands/s', commandsPerSecond, min);

// Latency targets use the median over all runs, because the summary's `p50Us` and `p99Us` describe
// only one run.

function p99Below({ runs }: WorkloadSummary, ms: number): TargetResult {
  const p99Ms = median(runs.map(({ p99Us }) => p99Us)) / 1_000;
  return toResult('p99 (ms)', p99Ms, `< ${ms}`, p99Ms < ms);
}

function p50RatioAtMost({ runs, baseline }: WorkloadSummary, max: number): TargetResult {
  const ratio = median(runs.map(({ p50Us }) => p50Us)) / mean(baseline.map(({ p50Us }) => p50Us));
  return toResult('p50 / baseline', ratio, `≤ ${max}`, ratio <= max);
}

const inMemory = '--store memory --in-flight 8192';

export const standardWorkloads: Readonly<Record<string, StandardWorkload>> = {
  peak: {
    options: '--preset peak',
    evaluate: (summary) => [throughputAtLeast(summary, 1_000_000), p99Below(summary, 10)],
  },
  'in-flight-1024': {
    options: '--in-flight 1024',
    evaluate: (summary) => [atLeast('throughput / baseline', summary.baselineRatio ?? NaN, 0.4)],
  },
  'in-flight-1': {
    options: '--in-flight 1',
    evaluate: (summary) => [p50RatioAtMost(summary, 1.3)],
  },
  rate: {
    options: '--rate 100000',
    evaluate: (summary) => [p50RatioAtMost(summary, 1.5), p99Below(summary, 5)],
  },
  memory: { options: inMemory, evaluate: (summary) => [throughputAtLeast(summary, 3_000_000)] },
  'payload-1kib': {
    options: '--payload 1024 --in-flight 2048',
    evaluate: (summary) => [atLeast('MB/s', (1_024 * summary.commandsPerSecond) / 1e6, 250)],
  },
  linearizable: {
    options: `--reads linearizable ${inMemory}`,
    evaluate: (summary) => [throughputAtLeast(summary, 1_000_000)],
  },
  // Reads that wait until the replica has executed at least a given slot.
  'at-least': {
    options: `--reads at-least ${inMemory}`,
    evaluate: (summary) => [throughputAtLeast(summary, 1_500_000)],
  },
};

/**
 * Checks a workload's results against its targets. If any command failed, every target counts as
 * missed, because the latencies exclude failed commands.
 */
export function checkTargets(workload: StandardWorkload, summary: WorkloadSummary): TargetResult[] {
  const results = workload.evaluate(summary);
  return results.map((result) => ({ ...result, isMet: result.isMet && summary.errors === 0 }));
}
