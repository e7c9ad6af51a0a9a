/** Measures the memory of another process, without waiting for its event loop. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** Returns the resident set size of a process, or 0 if it has exited and is not yet reaped. */
export function readResidentBytes(pid: number | undefined): number {
  // Callers sample often, so avoid starting a program where /proc exists.
  const kibibytes =
    process.platform === 'linux'
      ? /VmRSS:\s+(\d+) kB/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]
      : execFileSync('ps', ['-o', 'rss=', '-p', `${pid}`], { encoding: 'utf8' });
  return 1024 * Number(kibibytes ?? 0);
}
