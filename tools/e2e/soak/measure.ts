/** Measures the memory, descriptors and threads of a process, and the size of a data directory. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { hangTimeoutMs } from '../../cluster/deadline.ts';

/** Sizes are in bytes. `heap` and `external` cover only the main thread, and `rss` all threads. */
export type ProcessUsage = Record<'heap' | 'external' | 'rss' | 'descriptors' | 'threads', number>;
/** `log` is the size of the log's files, and `other` that of all others, such as snapshots. */
export type DiskUsage = Record<'log' | 'other' | 'files', number>;
export type Usage = ProcessUsage & DiskUsage;

/** The environment for a process that `measureProcess` can measure. */
export function probeEnvironment(probes: string, nodeOptions = ''): Record<string, string> {
  const probe = `--import=${new URL('./probe.mjs', import.meta.url).href}`;
  const inherited = process.env['NODE_OPTIONS'] ?? '';
  return { SOAK_PROBES: probes, NODE_OPTIONS: `${inherited} ${probe} ${nodeOptions}` };
}

/** `probes` is the directory that was passed to `probeEnvironment`. */
export async function measureProcess(probes: string, pid: number): Promise<ProcessUsage> {
  const socket = connect({ path: join(probes, String(pid)), timeout: hangTimeoutMs });
  socket.on('timeout', () => socket.destroy(new Error(`Process ${pid} does not answer.`)));
  const memory = (await json(socket)) as Pick<ProcessUsage, 'heap' | 'external' | 'rss'>;
  const count = (name: string): number => readdirSync(`/proc/${pid}/${name}`).length;
  return { ...memory, descriptors: count('fd'), threads: count('task') };
}

export function measureDisk(directory: string): DiskUsage {
  const usage = { log: 0, other: 0, files: 0 };
  const visit = (path: string, kind: 'log' | 'other'): void => {
    // The member may delete a file at any time.
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return;
    usage.files += 1;
    if (!stats.isDirectory()) usage[kind] += stats.size;
    else for (const name of list(path)) visit(join(path, name), name === 'log' ? name : kind);
  };
  visit(directory, 'other');
  return usage;
}

/** Returns 0 if the data directory has no snapshot. */
export const findNewestSnapshotSlot = (directory: string): number =>
  Math.max(
    0,
    ...list(join(directory, 'snapshots')).map((name) =>
      Number(/^(\d+)\.snapshot$/.exec(name)?.[1] ?? 0),
    ),
  );

function list(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}

/** The CPU time of this process, the children that have exited, and the processes `pids`. */
export function measureCpuSeconds(pids: readonly number[]): number {
  const ticksPerSecond = 100;
  const ticks = [process.pid, ...pids].flatMap((pid) =>
    (readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1] ?? '').split(' ').slice(11, 15),
  );
  return ticks.reduce((sum, text) => sum + Number(text), 0) / ticksPerSecond;
}
