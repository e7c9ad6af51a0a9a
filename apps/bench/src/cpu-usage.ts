/** Measures the CPU time of this process and of its threads, and the cost per command. */
import { readdirSync, readFileSync } from 'node:fs';
import { mean, roundTo } from './math.ts';

export interface CpuSample {
  readonly atMs: number;
  readonly usage: NodeJS.CpuUsage;
}

export const sampleCpu = (): CpuSample => ({ atMs: performance.now(), usage: process.cpuUsage() });

/** Returns the average number of busy cores: CPU time divided by elapsed time. */
export function coresUsedSince({ atMs, usage }: CpuSample): number {
  const { system, user } = process.cpuUsage(usage);
  return roundTo((system + user) / 1_000 / (performance.now() - atMs), 4);
}

/** A number for each kind of thread, such as `main`, `engine` or `log-writer`. */
export type ByThread = Readonly<Record<string, number>>;

/** Returns the CPU time so far. Without Linux's /proc, the only entry is the process's total. */
export function readThreadCpuMs(): ByThread {
  const cpuMs: Record<string, number> = { main: 0 };
  try {
    for (const id of readdirSync('/proc/self/task')) {
      const read = (file: string) => readFileSync(`/proc/self/task/${id}/${file}`, 'utf8');
      // The library names its threads. All others belong to Node.
      const [, name = 'V8 and libuv'] = /^rsl-(.+)/.exec(read('comm')) ?? [];
      const kind = Number(id) === process.pid ? 'main' : name;
      cpuMs[kind] = (cpuMs[kind] ?? 0) + Number.parseInt(read('schedstat'), 10) / 1e6;
    }
    return cpuMs;
  } catch {
    const { system, user } = process.cpuUsage();
    return { 'all threads': (system + user) / 1_000 };
  }
}

/** CPU time per command in each kind of process. A field is absent if there is no such process. */
export interface CpuPerCommand {
  readonly leaderCpuUs?: number;
  /** The mean of the followers. */
  readonly followerCpuUs?: number;
  /** The sum of the client processes, including the code that generates and checks the load. */
  readonly clientCpuUs?: number;
}

/** The average number of busy cores during a run. */
export interface CoresUsed {
  /** One number for each replica process, leader first. */
  readonly replicaCores: readonly number[];
  /** Undefined if the leader's process generated the load. */
  readonly clientCores: number | undefined;
}

/** The average number of busy cores during a run, by process and thread. */
export type ThreadCores = Readonly<Record<string, ByThread>>;

export function cpuPerCommand(cores: CoresUsed, commandsPerSecond: number): CpuPerCommand {
  const [leader, ...followers] = cores.replicaCores;
  const toUs = (count: number): number => roundTo((1e6 * count) / commandsPerSecond, 2);
  return {
    ...(leader !== undefined && { leaderCpuUs: toUs(leader) }),
    ...(followers.length > 0 && { followerCpuUs: toUs(mean(followers)) }),
    ...(cores.clientCores !== undefined && { clientCpuUs: toUs(cores.clientCores) }),
  };
}
