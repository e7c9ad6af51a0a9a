/** Runs a workload from start to finish: starts the group, warms up, measures and cleans up. */
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { measureBaseline } from './baseline/baseline.ts';
import { ExternalGroup } from './external-group.ts';
import { type GroupMeasurement, LocalGroup } from './local-group.ts';
import { toTraceEvents } from './stages/trace-events.ts';
import {
  type CurvePoint,
  computeStats,
  type GroupResults,
  summarizeRuns,
  type WorkloadSummary,
} from './summary.ts';
import { withTestbed } from './testbed.ts';
import { sessionsNeededFor, type Workload } from './workload.ts';

export interface RunOptions {
  readonly workload: Workload;
  readonly runs: number;
  /** The parent of the temporary directory for the logs. */
  readonly directory: string | undefined;
  /** The directory for CPU profiles, if they were requested. */
  readonly profile: string | undefined;
  /** The file for the traced calls, if it was requested. */
  readonly traceFile?: string | undefined;
}

/**
 * Measures the workload, and measures the baseline (the same I/O without consensus) before and
 * after it. There is no baseline if the workload targets a group that is already running.
 */
export async function runWorkload(options: RunOptions): Promise<WorkloadSummary> {
  const { directory, workload } = options;
  if (workload.server !== undefined) return summarizeRuns(workload, await measureRuns(options), []);
  // Start a group first, to detect a missing RDMA device before measuring the baseline.
  if (workload.transport === 'rdma')
    await withTestbed((testbed) => LocalGroup.start(testbed, workload), directory);
  const before = await measureBaseline(workload, directory);
  const measurements = await measureRuns(options);
  const after = await measureBaseline(workload, directory);
  return summarizeRuns(workload, measurements, [before, after]);
}

/** Measures the workload once for each of `inFlightValues`. */
export async function measureLoadCurve(
  workload: Workload,
  inFlightValues: readonly number[],
  directory: string | undefined,
): Promise<CurvePoint[]> {
  const points: CurvePoint[] = [];
  for (const inFlight of inFlightValues) {
    const clients = Math.min(workload.clients, inFlight);
    const sessions = sessionsNeededFor(inFlight / clients);
    const variant = { ...workload, inFlight, clients, sessions, perSecond: undefined };
    const run = await withGroup(variant, directory, (group) => group.measure());
    points.push({ inFlight, ...computeStats(run) });
  }
  return points;
}

/** Starts the group and its load, and calls `use` after the warm-up. */
function withGroup<T>(
  workload: Workload,
  directory: string | undefined,
  use: (group: LocalGroup | ExternalGroup) => Promise<T>,
): Promise<T> {
  return withTestbed(async (testbed) => {
    const kind = workload.server === undefined ? LocalGroup : ExternalGroup;
    const group = await kind.start(testbed, workload);
    await sleep(workload.warmUpMs);
    const result = await use(group);
    await group.finish();
    return result;
  }, directory);
}

function measureRuns(options: RunOptions): Promise<GroupResults> {
  const { directory, profile, traceFile, workload } = options;
  return withGroup(workload, directory, async (group) => {
    const runs: GroupMeasurement[] = [];
    while (runs.length < options.runs) runs.push(await group.measure());
    if (profile !== undefined) await group.profile(profile);
    // Tracing takes CPU time, so it has a run of its own.
    const trace = await group.trace();
    const title = workload.reads === undefined ? 'commands' : 'queries';
    if (traceFile !== undefined) writeFileSync(traceFile, toTraceEvents({ [title]: trace }));
    return { runs, trace };
  });
}
