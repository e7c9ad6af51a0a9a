import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type GroupMeasurement, LocalGroup } from './local-group.ts';
import { type TracingOverhead, measureOverhead } from './tracing/overhead.ts';
import type { GroupTrace } from './tracing/explain.ts';
import { ExternalGroup } from './external-group.ts';
import { type CurvePoint, computeStats, type WorkloadSummary, summarizeRuns } from './summary.ts';
import { sessionsFor, type Workload } from './workload.ts';
import { measureBaseline } from './baseline/baseline.ts';

export interface RunOptions {
  readonly workload: Workload;
  readonly runs: number;
  /** Where logs are; a new directory in it is removed at the end. */
  readonly directory: string | undefined;
  /** Where profiles of all processes are put, if they are wanted. */
  readonly profile: string | undefined;
}

/**
 * Measures one workload, with the yardstick before and after; without one if the replicas are
 * elsewhere, for it says nothing of other machines.
 */
export async function runWorkload(settings: RunOptions): Promise<WorkloadSummary> {
  const { directory, workload } = settings;
  if (workload.server !== undefined)
    return summarizeRuns(workload, await measured(settings, ''), []);
  return inFolder(directory, async (folder) => {
    if (workload.transport === 'rdma') await tryOut(workload, join(folder, 'tried'));
    const before = await measureBaseline(workload, folder);
    const seen = await measured(settings, folder);
    const after = await measureBaseline(workload, folder);
    return summarizeRuns(workload, seen, [before, after]);
  });
}

/** That a device is not there is said before the yardstick takes its time. */
async function tryOut(workload: Workload, folder: string): Promise<void> {
  const group = new LocalGroup(workload);
  try {
    await group.start(folder);
  } finally {
    await group.kill();
  }
}

/**
 * Where time goes: a group of its own, looked at for as long as a measurement lasts. Then, if
 * `overheadPairs` are wanted, what looking costs.
 */
export function traceWorkload(
  { directory, workload }: RunOptions,
  overheadPairs: number | undefined,
): Promise<{ readonly trace: GroupTrace; readonly overhead: TracingOverhead | undefined }> {
  return inFolder(directory, async (folder) => {
    const group = new LocalGroup({ ...workload, isTraced: true });
    try {
      await group.start(folder);
      await sleep(workload.warmUpMs);
      const watched = await group.trace();
      const turn = (isTraced: boolean): Promise<number> => group.sampleThroughput(isTraced);
      const cost =
        overheadPairs === undefined ? undefined : await measureOverhead(overheadPairs, turn);
      await group.finish();
      return { trace: watched, overhead: cost };
    } finally {
      await group.kill();
    }
  });
}

/** The same with other numbers of commands in flight, once each. */
export async function measureCurve(
  workload: Workload,
  numbers: readonly number[],
  directory: string | undefined,
): Promise<CurvePoint[]> {
  const points: CurvePoint[] = [];
  for (const inFlight of numbers) {
    const clients = Math.min(workload.clients, inFlight);
    const sessions = sessionsFor(inFlight / clients);
    const seen = await measureOnce(
      { ...workload, inFlight, clients, sessions, perSecond: undefined },
      directory,
    );
    points.push({ inFlight, ...computeStats(seen) });
  }
  return points;
}

/** A group of its own, measured once, and nothing beside. */
export function measureOnce(
  workload: Workload,
  directory: string | undefined,
): Promise<GroupMeasurement> {
  const settings = { workload, runs: 1, directory, profile: undefined };
  return inFolder(directory, async (folder) => {
    const [seen] = await measured(settings, folder);
    if (seen === undefined) throw new Error('nothing was measured');
    return seen;
  });
}

/** A new one, which is gone afterwards, also if this process is asked to end. */
async function inFolder<T>(
  directory: string | undefined,
  use: (folder: string) => Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(directory ?? tmpdir(), 'rsl-bench-'));
  const remove = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  const signals = (['SIGINT', 'SIGTERM'] as const).map((signal) => {
    // Child processes exit when this process does.
    const onSignal = (): void => {
      remove();
      process.exit(128 + constants.signals[signal]);
    };
    process.once(signal, onSignal);
    return [signal, onSignal] as const;
  });
  try {
    return await use(folder);
  } finally {
    for (const [signal, onSignal] of signals) process.off(signal, onSignal);
    remove();
  }
}

async function measured(
  { profile, runs, workload }: RunOptions,
  folder: string,
): Promise<GroupMeasurement[]> {
  const { server } = workload;
  const group =
    server === undefined ? new LocalGroup(workload) : new ExternalGroup(workload, server);
  try {
    await group.start(folder);
    await sleep(workload.warmUpMs);
    const seen: GroupMeasurement[] = [];
    for (let i = 0; i < runs; i += 1) seen.push(await group.measure());
    if (profile !== undefined) await group.profile(profile);
    await group.finish();
    return seen;
  } finally {
    await group.kill();
  }
}
