/** What is wanted of three replicas and their client on two cores: see docs/performance.md. */
import { median } from '../shared/median.ts';
import type { Summary } from '../shared/run-workload.ts';

export interface Bar {
  readonly what: string;
  readonly measured: number;
  readonly wanted: string;
  readonly isMet: boolean;
}

export interface Row {
  /** Of `rsl-bench`. */
  readonly options: string;
  barsOf(this: void, summary: Summary): readonly Bar[];
}

const bar = (what: string, measured: number, wanted: string, isMet: boolean): Bar => {
  return { what, measured: Number(measured.toFixed(3)), wanted, isMet };
};
const atLeast = (what: string, is: number, min: number): Bar =>
  bar(what, is, `≥ ${min}`, is >= min);
const atMost = (what: string, is: number, max: number): Bar => bar(what, is, `≤ ${max}`, is <= max);

const perSecond = ({ commandsPerSecond }: Summary, min: number): Bar =>
  atLeast('a second', commandsPerSecond, min);

// Latencies have a median of their own: at a rate, which run has the middle throughput is chance.

function p99Below({ runs }: Summary, ms: number): Bar {
  const p99Ms = median(runs.map(({ p99Us }) => p99Us)) / 1_000;
  return bar('p99, ms', p99Ms, `< ${ms}`, p99Ms < ms);
}

function p50Against({ runs, yardstick }: Summary, timesMax: number): Bar {
  const p50Us = median(runs.map((one) => one.p50Us));
  const bareUs = yardstick.reduce((sum, one) => sum + one.p50Us, 0) / yardstick.length;
  return atMost('p50, times the bare pipeline’s', p50Us / bareUs, timesMax);
}

const inMemory = '--store memory --in-flight 8192';

export const rows: Readonly<Record<string, Row>> = {
  headline: {
    options: '--preset headline',
    barsOf: (seen) => [perSecond(seen, 1_000_000), p99Below(seen, 10)],
  },
  thousand: {
    options: '--in-flight 1024',
    barsOf: (seen) => [atLeast('of the bare pipeline', seen.yardstickRatio, 0.4)],
  },
  one: { options: '--in-flight 1', barsOf: (seen) => [p50Against(seen, 1.3)] },
  rate: { options: '--rate 100000', barsOf: (seen) => [p50Against(seen, 1.5), p99Below(seen, 5)] },
  memory: { options: inMemory, barsOf: (seen) => [perSecond(seen, 3_000_000)] },
  kibibyte: {
    options: '--payload 1024 --in-flight 2048',
    barsOf: (seen) => [atLeast('MB a second', (1_024 * seen.commandsPerSecond) / 1e6, 250)],
  },
  linearizable: {
    options: `--reads linearizable ${inMemory}`,
    barsOf: (seen) => [perSecond(seen, 1_000_000)],
  },
  'at-least': {
    options: `--reads at-least ${inMemory}`,
    barsOf: (seen) => [perSecond(seen, 1_500_000)],
  },
};

/** What was refused or has failed is in no latency: such a run meets nothing. */
export const judged = ({ barsOf }: Row, summary: Summary): Bar[] =>
  barsOf(summary).map((one) => ({ ...one, isMet: one.isMet && summary.errors === 0 }));
