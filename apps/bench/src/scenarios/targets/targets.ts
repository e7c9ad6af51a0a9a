/** What is wanted of three replicas and their client on two cores: see docs/guide/performance.md. */
import { median } from '../shared/median.ts';
import type { SummaryJson } from '../shared/run-workload.ts';

export interface TargetResult {
  readonly metric: string;
  readonly measured: number;
  readonly target: string;
  readonly isMet: boolean;
}

export interface StandardWorkload {
  /** Of `rsl-bench`. */
  readonly options: string;
  evaluate(this: void, summary: SummaryJson): readonly TargetResult[];
}

const bar = (metric: string, measured: number, target: string, isMet: boolean): TargetResult => {
  return { metric, measured: Number(measured.toFixed(3)), target, isMet };
};
const atLeast = (what: string, is: number, min: number): TargetResult =>
  bar(what, is, `≥ ${min}`, is >= min);
const atMost = (what: string, is: number, max: number): TargetResult =>
  bar(what, is, `≤ ${max}`, is <= max);

const perSecond = ({ commandsPerSecond }: SummaryJson, min: number): TargetResult =>
  atLeast('a second', commandsPerSecond, min);

// Latencies have a median of their own: at a rate, which run has the middle throughput is chance.

function p99Below({ runs }: SummaryJson, ms: number): TargetResult {
  const p99Ms = median(runs.map(({ p99Us }) => p99Us)) / 1_000;
  return bar('p99, ms', p99Ms, `< ${ms}`, p99Ms < ms);
}

function p50Against({ runs, baseline }: SummaryJson, timesMax: number): TargetResult {
  const p50Us = median(runs.map((one) => one.p50Us));
  const bareUs = baseline.reduce((sum, one) => sum + one.p50Us, 0) / baseline.length;
  return atMost('p50, times the bare pipeline’s', p50Us / bareUs, timesMax);
}

const inMemory = '--store memory --in-flight 8192';

export const standardWorkloads: Readonly<Record<string, StandardWorkload>> = {
  headline: {
    options: '--preset headline',
    evaluate: (seen) => [perSecond(seen, 1_000_000), p99Below(seen, 10)],
  },
  thousand: {
    options: '--in-flight 1024',
    evaluate: (seen) => [atLeast('of the bare pipeline', seen.baselineRatio, 0.4)],
  },
  one: { options: '--in-flight 1', evaluate: (seen) => [p50Against(seen, 1.3)] },
  rate: {
    options: '--rate 100000',
    evaluate: (seen) => [p50Against(seen, 1.5), p99Below(seen, 5)],
  },
  memory: { options: inMemory, evaluate: (seen) => [perSecond(seen, 3_000_000)] },
  kibibyte: {
    options: '--payload 1024 --in-flight 2048',
    evaluate: (seen) => [atLeast('MB a second', (1_024 * seen.commandsPerSecond) / 1e6, 250)],
  },
  linearizable: {
    options: `--reads linearizable ${inMemory}`,
    evaluate: (seen) => [perSecond(seen, 1_000_000)],
  },
  'at-least': {
    options: `--reads at-least ${inMemory}`,
    evaluate: (seen) => [perSecond(seen, 1_500_000)],
  },
};

/** What was refused or has failed is in no latency: such a run meets nothing. */
export const checkTargets = (
  { evaluate }: StandardWorkload,
  summary: SummaryJson,
): TargetResult[] =>
  evaluate(summary).map((one) => ({ ...one, isMet: one.isMet && summary.errors === 0 }));
