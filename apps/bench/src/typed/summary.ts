/** Summarizes the runs of `--api typed` and checks its targets. `--json` prints the summary. */
import { median, sum } from '../math.ts';
import { atLeast, type TargetResult } from '../scenarios/targets/targets.ts';
import {
  computeStats,
  describeMachine,
  type PerformanceStats,
  type WorkloadSummary,
} from '../summary.ts';
import type { Verdict } from '../verdict.ts';
import type { Measurement, Workload } from '../workload.ts';

/**
 * The kinds of calls that are measured:
 * - `bytes`: the leader calls `proposeMany` with raw bytes.
 * - `typed`: the leader calls the commands of a machine from `defineMachine`.
 * - `remoteWrites` and `remoteQueries`: a client process calls that same machine.
 */
export const typedLoadNames = ['bytes', 'typed', 'remoteWrites', 'remoteQueries'] as const;
export type LoadName = (typeof typedLoadNames)[number];
export type ByLoad<T> = Readonly<Record<LoadName, T>>;

export interface TypedSummary extends Verdict, Pick<WorkloadSummary, 'machine'> {
  readonly workload: Workload;
  /** For each load, the run with the median throughput. */
  readonly loads: ByLoad<PerformanceStats>;
  readonly runs: readonly ByLoad<PerformanceStats>[];
  readonly targets: readonly TargetResult[];
  /** The number of failed calls, plus the number of replicas that ended in a wrong state. */
  readonly errors: number;
  readonly firstError: string | undefined;
}

const byLoad = <T>(valueOf: (name: LoadName) => T): ByLoad<T> =>
  Object.fromEntries(typedLoadNames.map((name) => [name, valueOf(name)])) as ByLoad<T>;

/**
 * Summarizes the `measured` runs. `unmeasured` holds other results, such as the warm-up, which
 * contribute only their errors.
 */
export function summarizeTypedRuns(
  workload: Workload,
  measured: readonly ByLoad<Measurement>[],
  unmeasured: readonly Pick<Measurement, 'errors' | 'firstError'>[],
): TypedSummary {
  const runs = measured.map((run) => byLoad((name) => computeStats(run[name])));
  const loads = byLoad((name) => {
    const stats = runs.map((run) => run[name]);
    const medianRate = median(stats.map(({ commandsPerSecond }) => commandsPerSecond));
    return stats.find(
      ({ commandsPerSecond }) => commandsPerSecond === medianRate,
    ) as PerformanceStats;
  });
  // Compare loads within the same run. They ran back to back, under similar background activity.
  const ratioOf = (a: LoadName, b: LoadName): number =>
    median(runs.map((run) => run[a].commandsPerSecond / run[b].commandsPerSecond));
  const targets = [
    atLeast('typed / proposeMany', ratioOf('typed', 'bytes'), 0.5),
    atLeast('remote queries / writes', ratioOf('remoteQueries', 'remoteWrites'), 2),
  ];
  const all = [...measured.flatMap((run) => Object.values(run)), ...unmeasured];
  const errors = sum(all.map((result) => result.errors));
  const firstError = all.find((result) => result.errors > 0)?.firstError;
  const verdict = { isCorrect: errors === 0, isFast: targets.every(({ isMet }) => isMet) };
  const machine = describeMachine();
  return { workload, loads, runs, targets, errors, firstError, ...verdict, machine };
}
