/** The RPC functions with which every child process measures itself. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { join } from 'node:path';
import { coresUsedSince, sampleCpu } from '../cpu-usage.ts';

let session: Session | undefined;
let cpuAtReset = sampleCpu();

export const probeFunctions = {
  resetCpu: async (): Promise<void> => {
    cpuAtReset = sampleCpu();
  },
  /** The average number of busy cores since `resetCpu`. */
  coresUsed: async (): Promise<number> => coresUsedSince(cpuAtReset),
  /** The CPU time of all threads since `resetCpu`. */
  cpuMs: async (): Promise<number> => {
    const { system, user } = process.cpuUsage(cpuAtReset.usage);
    return (system + user) / 1_000;
  },
  residentMiB: async (): Promise<number> => Math.round(process.memoryUsage.rss() / 2 ** 20),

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

/** Profiles `processes` during `run`. Each file is named `prefix`, and then the process's key. */
export async function profileDuring<T>(
  processes: Readonly<Record<string, { readonly probe: Probe }>>,
  { directory, prefix = '' }: { readonly directory: string; readonly prefix?: string },
  run: () => Promise<T>,
): Promise<T> {
  const entries = Object.entries(processes);
  await Promise.all(entries.map(([, { probe }]) => probe.beginProfile()));
  const result = await run();
  await Promise.all(entries.map(([name, { probe }]) => probe.endProfile(directory, prefix + name)));
  return result;
}
