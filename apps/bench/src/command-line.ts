/** Runs what the command line asks for: a benchmark, or one of its child processes. */
import { writeFileSync } from 'node:fs';
import type { Command } from 'commander';
import { childCommand, serveRpc } from './child.ts';
import type { Roles } from './child-roles.ts';
import { printSummary, printTypedSummary } from './print.ts';
import type { OutputOptions } from './program.ts';
import type { RunOptions } from './run.ts';
import { exitCodeOf, workloadVerdict } from './verdict.ts';

/** These errors cause exit code 2: an option is invalid, or a device or port is unavailable. */
const setupErrors = new Set(['RSL_DEVICE_UNAVAILABLE', 'RSL_INVALID_OPTION', 'RSL_LISTEN_FAILED']);

export async function runCommandLine(
  roles: Roles,
  addSubcommands?: (program: Command) => Promise<void>,
): Promise<void> {
  const [command, role = '', setupJson = '{}'] = process.argv.slice(2);
  if (command === childCommand) {
    const start = roles[role];
    if (start === undefined) throw new Error(`unknown child role: ${role}`);
    const functions = await start(JSON.parse(setupJson) as never);
    if (functions !== undefined) serveRpc(functions);
    return;
  }
  const { createProgram } = await import('./program.ts');
  const program = createProgram({ run: runBenchmark, runTyped });
  await addSubcommands?.(program);
  await program.parseAsync().catch(reportError);
}

/** Prints RSL errors, which the user can fix, without a stack trace. Rethrows all others. */
export function reportError(error: unknown): void {
  const { code, message } = error as { readonly code?: unknown; readonly message: string };
  if (typeof code !== 'string' || !code.startsWith('RSL_')) throw error;
  console.error(`error: ${message} (${code})`);
  process.exitCode = setupErrors.has(code) ? 2 : 1;
}

async function runBenchmark(options: RunOptions, output: OutputOptions): Promise<void> {
  const { measureLoadCurve, runWorkload } = await import('./run.ts');
  const summary = await runWorkload(options);
  printSummary(summary);
  if (output.html !== undefined) {
    const curve = await measureLoadCurve(options.workload, output.curve, options.directory);
    const { renderReport } = await import('./report/report.ts');
    writeFileSync(output.html, renderReport(summary, curve));
  }
  if (output.json) console.log(JSON.stringify(summary));
  const verdict = workloadVerdict(summary, output.ratioMin);
  process.exitCode = exitCodeOf(verdict);
  if (verdict.isFast) return;
  const ratio = `${summary.baselineRatio} of the baseline`;
  console.error(`error: throughput was ${ratio}, below --ratio-min ${output.ratioMin}`);
}

async function runTyped(options: RunOptions, isJson: boolean): Promise<void> {
  const { measureTypedApi } = await import('./typed/run.ts');
  const summary = await measureTypedApi(options);
  printTypedSummary(summary);
  if (isJson) console.log(JSON.stringify(summary));
  process.exitCode = exitCodeOf(summary);
}
