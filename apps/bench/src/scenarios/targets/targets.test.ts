/** Tests the threshold of each target. */
import { expect, test } from 'vitest';
import type { WorkloadSummary } from '../../summary.ts';
import { checkTargets, type StandardWorkload, standardWorkloads } from './targets.ts';

const baselineWith = (p50Us: number) => ({ commandsPerSecond: 1, p50Us, p99Us: 1 });
const justEnough = {
  commandsPerSecond: 3_000_000,
  p50Us: 1_300,
  p99Us: 4_999,
  errors: 0,
  baseline: [baselineWith(900), baselineWith(1_100)],
  baselineRatio: 0.4,
};

/** Returns the workloads that miss a target when `change` applies to the median of three runs. */
function findMissed(change: Partial<WorkloadSummary>): string[] {
  const median = { ...justEnough, ...change };
  const [best, worst] = [1, 1e6].map((us) => ({ ...median, p50Us: us, p99Us: us }));
  // The top-level latencies are those of the best run, so a target that reads them always passes.
  const summary = { ...best, runs: [best, worst, median] } as unknown as WorkloadSummary;
  return Object.entries<StandardWorkload>(standardWorkloads)
    .filter(([, workload]) => checkTargets(workload, summary).some(({ isMet }) => !isMet))
    .map(([name]) => name);
}

test.each<[Partial<WorkloadSummary>, string[]]>([
  [{}, []],
  [{ p50Us: 1_301 }, ['in-flight-1']],
  [{ p99Us: 5_000 }, ['rate']],
  [{ p99Us: 10_000 }, ['peak', 'rate']],
  [{ baselineRatio: 0.399 }, ['in-flight-1024']],
  [{ commandsPerSecond: 1_499_999 }, ['memory', 'at-least']],
  [{ commandsPerSecond: 244_140 }, ['peak', 'memory', 'payload-1kib', 'linearizable', 'at-least']],
  [{ errors: 1 }, Object.keys(standardWorkloads)],
])('with %j, these workloads miss a target: %j', (change, names) => {
  expect(findMissed(change)).toEqual(names);
});
