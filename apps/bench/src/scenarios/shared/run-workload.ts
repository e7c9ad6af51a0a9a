/** Runs `rsl-bench` in a new process, for scenarios that measure several workloads. */
import { spawnSync } from 'node:child_process';
import { programPath } from '../../child.ts';

export interface StatsJson {
  readonly commandsPerSecond: number;
  readonly p50Us: number;
  readonly p99Us: number;
}

interface Run extends StatsJson {
  readonly clientCores: number;
  readonly cores: readonly number[];
  readonly memoryMiB: readonly number[];
}

/** Of its last line, what is looked at here. */
export interface SummaryJson extends StatsJson {
  readonly errors: number;
  readonly firstError?: string;
  readonly runs: readonly Run[];
  readonly baseline: readonly StatsJson[];
  readonly baselineRatio: number;
  readonly machine: object;
}

/** What `--small` appends to the options of each workload. */
export const smallRunFlags = '--warm-up 0 --runs 1 --seconds 0.5';

/** One call; its tables are shown. Commands that failed are in `errors`; anything else throws. */
export function runBenchProcess(options: string): SummaryJson {
  console.log(`\nrsl-bench ${options}`);
  const { signal, status, stdout } = spawnSync(
    process.execPath,
    [...process.execArgv, programPath(), '--json', ...options.split(' ')],
    { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] },
  );
  const lines = stdout.trim().split('\n');
  const last = lines.pop() ?? '';
  console.log(lines.join('\n'));
  if (!last.startsWith('{')) throw new Error(`rsl-bench ended with ${signal ?? status}`);
  return JSON.parse(last) as SummaryJson;
}

/** The entries of `all` with these names, or every entry if there are no names. */
export function selectByName<T>(all: Readonly<Record<string, T>>, names: string[]): [string, T][] {
  return Object.entries(all).filter(([name]) => names.length === 0 || names.includes(name));
}
