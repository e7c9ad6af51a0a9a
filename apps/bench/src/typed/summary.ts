/** Summarizes the runs of `--api typed` and checks its targets. `--json` prints the summary. */
import { roundTo, type Spread, type Spreads, spreadOf, spreadsOf, sum } from '../math.ts';
import {
  type CostStats,
  computeCostStats,
  describeMachine,
  type WorkloadSummary,
} from '../summary.ts';
import type { Verdict } from '../verdict.ts';
import type { Measurement, Workload } from '../workload.ts';
import type { LoadMeasurement } from './node-group.ts';

/** The kinds of calls that are measured, in the order of a run. */
export const typedLoads = {
  bytes: { title: 'proposeMany with bytes', api: 'bytes', load: 'leader' },
  typed: { title: 'typed commands', api: 'typed', load: 'leader' },
  remoteBytes: { title: 'remote bytes', api: 'bytes', load: 'client' },
  remoteWrites: { title: 'remote writes', api: 'typed', load: 'client' },
  remoteQueries: { title: 'remote queries', api: 'typed', load: 'queries' },
} as const;
type LoadName = keyof typeof typedLoads;
export const typedLoadNames = Object.keys(typedLoads) as readonly LoadName[];
export type ByLoad<T> = Readonly<Record<LoadName, T>>;

/** The throughput of one load divided by that of another. `min` is the target for the median. */
interface Ratio extends Spread {
  readonly name: string;
  readonly min?: number;
}

export interface TypedSummary extends Verdict, Pick<WorkloadSummary, 'machine'> {
  readonly workload: Workload;
  readonly loads: ByLoad<Spreads<CostStats>>;
  readonly runs: readonly ByLoad<CostStats>[];
  readonly ratios: readonly Ratio[];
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
  measured: readonly ByLoad<LoadMeasurement>[],
  unmeasured: readonly Pick<Measurement, 'errors' | 'firstError'>[],
): TypedSummary {
  const runs = measured.map((run) => byLoad((name) => computeCostStats(run[name])));
  const loads = byLoad((name) => spreadsOf(runs.map((run) => run[name])));
  // Compare loads within the same run. They ran back to back, under similar background activity.
  const ratioOf = (a: LoadName, b: LoadName): Spread =>
    spreadOf(runs.map((run) => roundTo(run[a].commandsPerSecond / run[b].commandsPerSecond, 3)));
  const ratios: Ratio[] = [
    { name: 'typed / proposeMany', ...ratioOf('typed', 'bytes'), min: 0.7 },
    { name: 'remote writes / remote bytes', ...ratioOf('remoteWrites', 'remoteBytes') },
    { name: 'remote queries / writes', ...ratioOf('remoteQueries', 'remoteWrites') },
  ];
  const all = [...measured.flatMap((run) => Object.values(run)), ...unmeasured];
  const errors = sum(all.map((result) => result.errors));
  const firstError = all.find((result) => result.errors > 0)?.firstError;
  const isFast = ratios.every(({ median, min = 0 }) => median >= min);
  const verdict = { isCorrect: errors === 0, isFast };
  const machine = describeMachine();
  return { workload, loads, runs, ratios, errors, firstError, ...verdict, machine };
}
