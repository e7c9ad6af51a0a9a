/** Runs `rsl-bench` in a new process, for scenarios that measure several workloads. */
import { spawnSync } from 'node:child_process';
import { programPath } from '../../child.ts';
import type { WorkloadSummary } from '../../summary.ts';

/** The flags that `--small` appends to each workload, to make its run as short as possible. */
export const smallRunFlags = '--warm-up 0 --runs 1 --seconds 0.5';

/** Runs `rsl-bench`, prints its output, and returns its JSON summary. Throws if there is none. */
export function runBenchProcess(flags: string): WorkloadSummary {
  console.log(`\nrsl-bench ${flags}`);
  const { signal, status, stdout } = spawnSync(
    process.execPath,
    [...process.execArgv, programPath(), '--json', ...flags.split(' ')],
    { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] },
  );
  const lines = stdout.trim().split('\n');
  const json = lines.pop() ?? '';
  console.log(lines.join('\n'));
  if (!json.startsWith('{')) throw new Error(`rsl-bench exited with ${signal ?? `code ${status}`}`);
  return JSON.parse(json) as WorkloadSummary;
}

/** Returns the entries that have the given names, or all entries if `names` is empty. */
export function selectByName<T>(all: Readonly<Record<string, T>>, names: string[]): [string, T][] {
  return Object.entries(all).filter(([name]) => names.length === 0 || names.includes(name));
}
