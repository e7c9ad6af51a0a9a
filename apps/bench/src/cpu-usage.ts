/** Measures the CPU time of this process, including all threads, and its cost per command. */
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

export function cpuPerCommand(cores: CoresUsed, commandsPerSecond: number): CpuPerCommand {
  const [leader, ...followers] = cores.replicaCores;
  const toUs = (count: number): number => roundTo((1e6 * count) / commandsPerSecond, 2);
  return {
    ...(leader !== undefined && { leaderCpuUs: toUs(leader) }),
    ...(followers.length > 0 && { followerCpuUs: toUs(mean(followers)) }),
    ...(cores.clientCores !== undefined && { clientCpuUs: toUs(cores.clientCores) }),
  };
}
