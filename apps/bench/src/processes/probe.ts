/** The RPC functions with which every child process measures itself. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { join } from 'node:path';
import {
  type ByThread,
  coresUsedSince,
  readThreadCpuMs,
  sampleCpu,
  type ThreadCores,
} from '../cpu-usage.ts';
import { roundTo } from '../math.ts';
import { beginRecording, endRecording } from '../stages/recorder.ts';

let session: Session | undefined;
let cpuAtReset = sampleCpu();
let threadCpuMsAtReset: ByThread = {};

export const probeFunctions = {
  resetCpu: async (): Promise<void> => {
    threadCpuMsAtReset = readThreadCpuMs();
    cpuAtReset = sampleCpu();
  },
  /** The average number of busy cores since `resetCpu`. */
  coresUsed: async (): Promise<number> => coresUsedSince(cpuAtReset),
  /** The CPU time of all threads since `resetCpu`. */
  cpuMs: async (): Promise<number> => {
    const { system, user } = process.cpuUsage(cpuAtReset.usage);
    return (system + user) / 1_000;
  },
  /** Like `coresUsed`, for each kind of thread. */
  threadCores: async (): Promise<ByThread> => {
    const elapsedMs = performance.now() - cpuAtReset.atMs;
    const entries = Object.entries(readThreadCpuMs()).map(([kind, ms]) => {
      return [kind, roundTo((ms - (threadCpuMsAtReset[kind] ?? 0)) / elapsedMs, 4)];
    });
    return Object.fromEntries(entries) as ByThread;
  },
  residentMiB: async (): Promise<number> => Math.round(process.memoryUsage.rss() / 2 ** 20),

  beginRecording: async (): Promise<void> => beginRecording(),
  endRecording,

  /** Starts to record a CPU profile of the main thread. */
  beginProfile: async (): Promise<void> => {
    session = new Session();
    session.connect();
    await session.post('Profiler.enable');
    await session.post('Profiler.setSamplingInterval', { interval: 200 }); // In microseconds.
    await session.post('Profiler.start');
  },

  /** Writes `name`.cpuprofile for Chrome DevTools. */
  endProfile: async (directory: string, name: string): Promise<void> => {
    const { profile } = (await session?.post('Profiler.stop')) ?? {};
    session?.disconnect();
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, `${name}.cpuprofile`), JSON.stringify(profile));
  },
} as const;

export type Probe = typeof probeFunctions;

/** Child processes by name. */
type Processes = Readonly<Record<string, { readonly probe: Probe }>>;

export async function resetCpuOf(processes: Processes): Promise<void> {
  await Promise.all(Object.values(processes).map(({ probe }) => probe.resetCpu()));
}

export async function threadCoresOf(processes: Processes): Promise<ThreadCores> {
  const entries = Object.entries(processes).map(async ([name, { probe }]) => [
    name,
    await probe.threadCores(),
  ]);
  return Object.fromEntries(await Promise.all(entries)) as ThreadCores;
}

/** Profiles `processes` during `run`. Each file is named `prefix`, and then the process's key. */
export async function profileDuring<T>(
  processes: Processes,
  { directory, prefix = '' }: { readonly directory: string; readonly prefix?: string },
  run: () => Promise<T>,
): Promise<T> {
  const entries = Object.entries(processes);
  await Promise.all(entries.map(([, { probe }]) => probe.beginProfile()));
  const result = await run();
  await Promise.all(entries.map(([name, { probe }]) => probe.endProfile(directory, prefix + name)));
  return result;
}
