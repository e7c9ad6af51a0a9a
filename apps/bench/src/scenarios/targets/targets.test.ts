import { expect, test } from 'vitest';
import type { SummaryJson } from '../shared/run-workload.ts';
import { checkTargets, type StandardWorkload, standardWorkloads } from './targets.ts';

const bare = (p50Us: number) => ({ commandsPerSecond: 1, p50Us, p99Us: 1 });
const justEnough: SummaryJson = {
  commandsPerSecond: 3_000_000,
  p50Us: 1_300,
  p99Us: 4_999,
  errors: 0,
  runs: [],
  baseline: [bare(900), bare(1_100)],
  baselineRatio: 0.4,
  machine: {},
};

/** With these figures in the middle of three runs, and the summary's of the best one. */
function missed(change: Partial<SummaryJson>): string[] {
  const middle = { ...justEnough, ...change, clientCores: 0, cores: [], memoryMiB: [] };
  const [best, worst] = [1, 1e6].map((us) => ({ ...middle, p50Us: us, p99Us: us }));
  const summary = { ...best, runs: [best, worst, middle] } as SummaryJson;
  return Object.entries<StandardWorkload>(standardWorkloads)
    .filter(([, row]) => checkTargets(row, summary).some(({ isMet }) => !isMet))
    .map(([name]) => name);
}

test.each<[Partial<SummaryJson>, string[]]>([
  [{}, []],
  [{ p50Us: 1_301 }, ['one']],
  [{ p99Us: 5_000 }, ['rate']],
  [{ p99Us: 10_000 }, ['headline', 'rate']],
  [{ baselineRatio: 0.399 }, ['thousand']],
  [{ commandsPerSecond: 1_499_999 }, ['memory', 'at-least']],
  [{ commandsPerSecond: 244_140 }, ['headline', 'memory', 'kibibyte', 'linearizable', 'at-least']],
  [{ errors: 1 }, Object.keys(standardWorkloads)],
])('with %j these miss their bar: %j', (change, names) => {
  expect(missed(change)).toEqual(names);
});
