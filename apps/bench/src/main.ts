#!/usr/bin/env node
/** The command line of `rsl-bench`: see README.md. */
import { writeFileSync } from 'node:fs';
import { runChild } from './child-roles.ts';
import { childCommand } from './child.ts';
import type { CompareOptions } from './compare/compare.ts';
import { printComparison } from './compare/print.ts';
import { printBreakdown } from './tracing/print.ts';
import { buildSpans } from './tracing/spans.ts';
import { printSummary } from './print.ts';
import type { ExplainOutputOptions, OutputOptions } from './program.ts';
import type { RunOptions } from './run.ts';
import { exitCodeOf, type Verdict, workloadVerdict } from './verdict.ts';

/** What was asked for, and this machine does not have. */
const notThere = new Set(['RSL_DEVICE_UNAVAILABLE', 'RSL_INVALID_OPTION', 'RSL_LISTEN_FAILED']);

const [command, role, setup] = process.argv.slice(2);
if (command === childCommand) await runChild(role, setup);
else {
  const { createProgram } = await import('./program.ts');
  await createProgram({ run: measure, explain, compare: compareWith, scenario })
    .parseAsync()
    .catch(fail);
}

/** What whoever has started it can mend is said without a stack. */
function fail(error: unknown): void {
  const { code, message } = error as { readonly code?: unknown; readonly message: string };
  if (typeof code !== 'string' || !code.startsWith('RSL_')) throw error;
  console.error(`error: ${message} (${code})`);
  process.exitCode = notThere.has(code) ? 2 : 1;
}

async function measure(settings: RunOptions, output: OutputOptions): Promise<void> {
  const { measureCurve, runWorkload } = await import('./run.ts');
  const summary = await runWorkload(settings);
  printSummary(summary);
  if (output.html !== undefined) {
    const curve = await measureCurve(settings.workload, output.curve, settings.directory);
    const { renderReport } = await import('./report/report.ts');
    writeFileSync(output.html, renderReport(summary, curve));
  }
  if (output.json) console.log(JSON.stringify(summary));
  const verdict = workloadVerdict(summary, output.ratioMin);
  process.exitCode = exitCodeOf(verdict);
  if (verdict.isFast) return;
  const ratio = `${summary.baselineRatio} of the bare pipeline`;
  console.error(`error: throughput was ${ratio}, below --ratio-min ${output.ratioMin}`);
}

async function explain(
  settings: RunOptions,
  { overheadPairs, json, trace }: ExplainOutputOptions,
): Promise<void> {
  const { traceWorkload } = await import('./run.ts');
  const { computeBreakdown, formatChromeTrace } = await import('./tracing/explain.ts');
  const { overhead, trace: watched } = await traceWorkload(settings, overheadPairs);
  const explanation = computeBreakdown(watched, overhead);
  printBreakdown(explanation);
  if (trace !== undefined)
    writeFileSync(trace, formatChromeTrace(buildSpans(watched.replicas, watched.clients)));
  if (json) console.log(JSON.stringify(explanation));
}

async function compareWith(settings: CompareOptions, isJson: boolean): Promise<void> {
  const { compare } = await import('./compare/compare.ts');
  const comparison = await compare(settings);
  printComparison(comparison);
  if (isJson) console.log(JSON.stringify(comparison));
  if (comparison.errors > 0) process.exitCode = 1;
}

async function scenario(run: () => Promise<Verdict>): Promise<void> {
  try {
    process.exitCode = exitCodeOf(await run());
  } catch (error) {
    fail(error);
  }
  // A scenario may leave its load running in this process.
  process.exit();
}
