/** `rsl-bench` as it is published, for tools that call it several times. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

export interface Figures {
  readonly commandsPerSecond: number;
  readonly p50Us: number;
  readonly p99Us: number;
}

interface Run extends Figures {
  readonly clientCores: number;
  readonly cores: readonly number[];
  readonly memoryMiB: readonly number[];
}

/** Of its last line, what is looked at here. */
export interface Summary extends Figures {
  readonly errors: number;
  readonly firstError?: string;
  readonly runs: readonly Run[];
  readonly yardstick: readonly Figures[];
  readonly yardstickRatio: number;
  readonly machine: object;
}

const main = fileURLToPath(new URL('../../dist/production/main.js', import.meta.url));

/** One call; its tables are shown. Commands that failed are in `errors`; anything else throws. */
export function measuredWith(options: string): Summary {
  console.log(`\nrsl-bench ${options}`);
  const { signal, status, stdout } = spawnSync(
    process.execPath,
    [main, '--json', ...options.split(' ')],
    { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] },
  );
  const lines = stdout.trim().split('\n');
  const last = lines.pop() ?? '';
  console.log(lines.join('\n'));
  if (!last.startsWith('{')) throw new Error(`rsl-bench ended with ${signal ?? status}`);
  return JSON.parse(last) as Summary;
}

/** Those of `all` that were asked for by name, or all; ends the process if one is not there. */
export function chosen<T>(all: Readonly<Record<string, T>>, names: string[]): [string, T][] {
  const unknown = names.filter((name) => !Object.hasOwn(all, name));
  if (unknown.length > 0) {
    console.error(`${unknown.join(', ')}: not known; there are ${Object.keys(all).join(', ')}`);
    process.exit(2);
  }
  return Object.entries(all).filter(([name]) => names.length === 0 || names.includes(name));
}
