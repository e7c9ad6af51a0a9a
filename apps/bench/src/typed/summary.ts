/** Summarizes the runs of `--api typed` and checks its targets. `--json` prints the summary. */
import type { ThreadCores } from '../cpu-usage.ts';
import { roundTo, type Spread, type Spreads, spreadOf, spreadsOf, sum } from '../math.ts';
import type { Breakdown } from '../stages/breakdown.ts';
import {
  type CostStats,
  computeCostStats,
  describeMachine,
  type WorkloadSummary,
} from '../summary.ts';
import type { Verdict } from '../verdict.ts';
import { isOrderLoad, type Measurement, type Workload } from '../workload.ts';
import type { OptionsKind } from './callers.ts';
import type { LoadMeasurement } from './node-group.ts';

const loadOf = (
  title: string,
  api: 'bytes' | 'typed',
  load: 'leader' | 'client' | 'queries',
  options: OptionsKind = 'none',
) => ({ title, api, load, options });

/** The kinds of calls that are measured, in the order of a run. */
export const typedLoads = {
  bytes: loadOf('proposeMany with bytes', 'bytes', 'leader'),
  typed: loadOf('typed commands', 'typed', 'leader'),
  timeout: loadOf('with timeoutMs', 'typed', 'leader', 'timeout'),
  unusedSignal: loadOf('with an unused signal', 'typed', 'leader', 'unusedSignal'),
  signal: loadOf('with signal', 'typed', 'leader', 'signal'),
  remoteBytes: loadOf('remote bytes', 'bytes', 'client'),
  remoteWrites: loadOf('remote writes', 'typed', 'client'),
  remoteTimeout: loadOf('remote, timeoutMs', 'typed', 'client', 'timeout'),
  remoteUnusedSignal: loadOf('remote, unused signal', 'typed', 'client', 'unusedSignal'),
  remoteSignal: loadOf('remote, signal', 'typed', 'client', 'signal'),
  remoteQueries: loadOf('remote queries', 'typed', 'queries'),
};
export type LoadName = keyof typeof typedLoads;
export const typedLoadNames = Object.keys(typedLoads) as readonly LoadName[];
export type ByLoad<T> = Readonly<Record<LoadName, T>>;

/** The throughput of one load divided by that of another. `min` is the target for the median. */
interface Ratio extends Spread {
  readonly name: string;
  readonly min?: number;
}

/** Where the time goes in one of the loads whose calls have no options. */
export interface TracedLoad {
  readonly name: LoadName;
  readonly breakdown: Breakdown;
  /** Those of the last measured run. */
  readonly threadCores: ThreadCores;
}

export interface TypedSummary extends Verdict, Pick<WorkloadSummary, 'machine'> {
  readonly workload: Workload;
  readonly loads: ByLoad<Spreads<CostStats>>;
  readonly runs: readonly ByLoad<CostStats>[];
  readonly ratios: readonly Ratio[];
  readonly traced: readonly TracedLoad[];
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
  traced: readonly TracedLoad[],
): TypedSummary {
  const runs = measured.map((run) => byLoad((name) => computeCostStats(run[name])));
  const loads = byLoad((name) => spreadsOf(runs.map((run) => run[name])));
  // Compare loads within the same run. They ran back to back, under similar background activity.
  const ratioOf = (a: LoadName, b: LoadName): Spread =>
    spreadOf(runs.map((run) => roundTo(run[a].commandsPerSecond / run[b].commandsPerSecond, 3)));
  // The commands of an order do far more work than raw commands, so their ratio has no target.
  const typedTarget = isOrderLoad(workload.typedLoad) ? {} : { min: 0.7 };
  const ratios: Ratio[] = [
    { name: 'typed / proposeMany', ...ratioOf('typed', 'bytes'), ...typedTarget },
    { name: 'timeoutMs / no options', ...ratioOf('timeout', 'typed'), min: 0.9 },
    { name: 'signal / unused signal', ...ratioOf('signal', 'unusedSignal'), min: 0.75 },
    {
      name: 'remote timeoutMs / no options',
      ...ratioOf('remoteTimeout', 'remoteWrites'),
      min: 0.9,
    },
    {
      name: 'remote signal / unused signal',
      ...ratioOf('remoteSignal', 'remoteUnusedSignal'),
      min: 0.75,
    },
    { name: 'remote writes / remote bytes', ...ratioOf('remoteWrites', 'remoteBytes') },
    { name: 'remote queries / writes', ...ratioOf('remoteQueries', 'remoteWrites') },
  ];
  const all = [...measured.flatMap((run) => Object.values(run)), ...unmeasured];
  const errors = sum(all.map((result) => result.errors));
  const firstError = all.find((result) => result.errors > 0)?.firstError;
  const isFast = ratios.every(({ median, min = 0 }) => median >= min);
  const verdict = { isCorrect: errors === 0, isFast };
  const machine = describeMachine();
  return { workload, loads, runs, ratios, traced, errors, firstError, ...verdict, machine };
}
