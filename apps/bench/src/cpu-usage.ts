/** Processor time of this process, all of its threads. */
export interface CpuSample {
  readonly atMs: number;
  readonly usage: NodeJS.CpuUsage;
}

export const sampleCpu = (): CpuSample => ({ atMs: performance.now(), usage: process.cpuUsage() });

/** Seconds of processor time for each second that has passed. */
export function coresUsedSince({ atMs, usage }: CpuSample): number {
  const { system, user } = process.cpuUsage(usage);
  return Number(((system + user) / 1_000 / (performance.now() - atMs)).toFixed(2));
}
