/** Runs a workload from start to finish: starts the group, warms up, measures and cleans up. */
import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { measureBaseline } from './baseline/baseline.ts';
import { ExternalGroup } from './external-group.ts';
import { type GroupMeasurement, LocalGroup } from './local-group.ts';
import { type CurvePoint, computeStats, summarizeRuns, type WorkloadSummary } from './summary.ts';
import { sessionsNeededFor, type Workload } from './workload.ts';

export interface RunOptions {
  readonly workload: Workload;
  readonly runs: number;
  /** The parent of the temporary directory for the logs. */
  readonly directory: string | undefined;
  /** The directory for CPU profiles, if they were requested. */
  readonly profile: string | undefined;
}

/**
 * Measures the workload, and measures the baseline (the same I/O without consensus) before and
 * after it. There is no baseline if the workload targets a group that is already running.
 */
export async function runWorkload(options: RunOptions): Promise<WorkloadSummary> {
  const { directory, workload } = options;
  if (workload.server !== undefined) {
    const noTempDir = '';
    return summarizeRuns(workload, await measureRuns(options, noTempDir), []);
  }
  return withTempDir(directory, async (tempDir) => {
    if (workload.transport === 'rdma') await checkGroupStarts(workload, join(tempDir, 'probe'));
    const before = await measureBaseline(workload, tempDir);
    const measurements = await measureRuns(options, tempDir);
    const after = await measureBaseline(workload, tempDir);
    return summarizeRuns(workload, measurements, [before, after]);
  });
}

/** Starts a group and kills it, to detect a missing RDMA device before measuring the baseline. */
async function checkGroupStarts(workload: Workload, tempDir: string): Promise<void> {
  const group = new LocalGroup(workload);
  try {
    await group.start(tempDir);
  } finally {
    await group.kill();
  }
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
    points.push({ inFlight, ...computeStats(await measureOnce(variant, directory)) });
  }
  return points;
}

/** Measures a single run, without a baseline. */
async function measureOnce(
  workload: Workload,
  directory: string | undefined,
): Promise<GroupMeasurement> {
  const options = { workload, runs: 1, directory, profile: undefined };
  const [measurement] = await withTempDir(directory, (tempDir) => measureRuns(options, tempDir));
  return measurement as GroupMeasurement;
}

/** Calls `use` with a new temporary directory, and then deletes it, even on SIGINT or SIGTERM. */
export async function withTempDir<T>(
  parentDir: string | undefined,
  use: (tempDir: string) => Promise<T>,
): Promise<T> {
  const tempDir = mkdtempSync(join(parentDir ?? tmpdir(), 'rsl-bench-'));
  const remove = (): void => rmSync(tempDir, { recursive: true, force: true, maxRetries: 5 });
  const signalHandlers = (['SIGINT', 'SIGTERM'] as const).map((signal) => {
    // There is no need to kill the child processes, because they exit when this process does.
    const onSignal = (): void => {
      remove();
      process.exit(128 + constants.signals[signal]);
    };
    process.once(signal, onSignal);
    return [signal, onSignal] as const;
  });
  try {
    return await use(tempDir);
  } finally {
    for (const [signal, onSignal] of signalHandlers) process.off(signal, onSignal);
    remove();
  }
}

async function measureRuns(options: RunOptions, tempDir: string): Promise<GroupMeasurement[]> {
  const { profile, runs, workload } = options;
  const { server } = workload;
  const group =
    server === undefined ? new LocalGroup(workload) : new ExternalGroup(workload, server);
  try {
    await group.start(tempDir);
    await sleep(workload.warmUpMs);
    const measurements: GroupMeasurement[] = [];
    for (let i = 0; i < runs; i += 1) measurements.push(await group.measure());
    if (profile !== undefined) await group.profile(profile);
    await group.finish();
    return measurements;
  } finally {
    await group.kill();
  }
}
