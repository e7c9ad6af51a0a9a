/** Runs the built programs: the production build if RSL_BUILD=production, otherwise development. */
import { execFile } from 'node:child_process';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { promisify } from 'node:util';

const build = process.env['RSL_BUILD'] === 'production' ? 'production' : 'development';

/** Returns the Node arguments that run the program in apps/`app`. */
export const nodeArgsFor = (app: 'bench' | 'server', entry = 'main.js'): string[] => [
  `--conditions=${build}`,
  packagePath(`@rsl/${app}`, `dist/${build}/${entry}`),
];

/** One short run. A run lasts until it has a result, so a slow machine only makes it longer. */
export const quickRunFlags = ['--warm-up', '0', '--seconds', '0.2', '--json'];

export interface ProcessResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

const exec = (args: readonly string[], entry?: string) =>
  promisify(execFile)(process.execPath, [...nodeArgsFor('bench', entry), ...args]);

export const parseLastJsonLine = (stdout: string): unknown =>
  JSON.parse(stdout.trim().split('\n').at(-1) ?? '');

/** Runs rsl-bench and parses its last line. Rejects unless the exit code is 0. */
export async function runBenchForJson(...args: readonly string[]): Promise<unknown> {
  return parseLastJsonLine((await exec(args)).stdout);
}

const withExitCode = (run: ReturnType<typeof exec>): Promise<ProcessResult> =>
  run.then(
    (output) => ({ ...output, code: 0 }),
    (error: unknown) => error as ProcessResult,
  );

/** Runs rsl-bench and resolves regardless of the exit code. */
export const runBench = (...args: readonly string[]) => withExitCode(exec(args));

/** Like `runBench`, with the bundle that has the scenarios. */
export const runScenario = (...args: readonly string[]) =>
  withExitCode(exec(args, 'scenarios/main.js'));
