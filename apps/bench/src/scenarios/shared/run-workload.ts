/** Runs `rsl-bench` in a new process, for scenarios that measure several workloads. */
import { spawnSync } from 'node:child_process';
import { programPath } from '../../child.ts';
import type { WorkloadSummary } from '../../summary.ts';

/** The flags that `--small` appends to each workload. */
export const smallRunFlags = '--warm-up 0 --runs 1 --seconds 0.5';

/** Also prints the run's output. Throws if the run fails, but not if individual commands fail. */
export function runBenchProcess(options: string): WorkloadSummary {
  console.log(`\nrsl-bench ${options}`);
  const { signal, status, stdout } = spawnSync(
    process.execPath,
    [...process.execArgv, programPath(), '--json', ...options.split(' ')],
    { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] },
  );
  const lines = stdout.trim().split('\n');
  const last = lines.pop() ?? '';
  console.log(lines.join('\n'));
  if (!last.startsWith('{')) throw new Error(`rsl-bench exited with ${signal ?? `code ${status}`}`);
  return JSON.parse(last) as WorkloadSummary;
}

/** The entries of `all` with these names, or every entry if there are no names. */
export function selectByName<T>(all: Readonly<Record<string, T>>, names: string[]): [string, T][] {
  return Object.entries(all).filter(([name]) => names.length === 0 || names.includes(name));
}
