/** Measures the CPU time of this process, including all of its threads. */

export interface CpuSample {
  readonly atMs: number;
  readonly usage: NodeJS.CpuUsage;
}

export const sampleCpu = (): CpuSample => ({ atMs: performance.now(), usage: process.cpuUsage() });

/** Returns the average number of busy cores: CPU time divided by elapsed time. */
export function coresUsedSince({ atMs, usage }: CpuSample, decimals = 2): number {
  const { system, user } = process.cpuUsage(usage);
  return Number(((system + user) / 1_000 / (performance.now() - atMs)).toFixed(decimals));
}
