#!/usr/bin/env node
/** The command line of `rsl-bench`: see README.md. */
import { writeFileSync } from 'node:fs';
import { answer, partWord } from './parts/part.ts';
import type { CompareSettings } from './compare/compare.ts';
import { printComparison } from './compare/print.ts';
import { printExplanation } from './microscope/print.ts';
import { spansOf } from './microscope/spans.ts';
import { print } from './print.ts';
import { type ExplainOutput, type Output, program } from './program.ts';
import type { RunSettings } from './run.ts';

/** What was asked for, and this machine does not have. */
const notThere = new Set(['RSL_DEVICE_UNAVAILABLE', 'RSL_INVALID_OPTION', 'RSL_LISTEN_FAILED']);

const [word, name] = process.argv.slice(2);
if (word === partWord) await playPart(name);
else await program({ run: measure, explain, compare: compareWith }).parseAsync().catch(fail);

/** What whoever has started it can mend is said without a stack. */
function fail(error: unknown): void {
  const { code, message } = error as { readonly code?: unknown; readonly message: string };
  if (typeof code !== 'string' || !code.startsWith('RSL_')) throw error;
  console.error(`error: ${message} (${code})`);
  process.exitCode = notThere.has(code) ? 2 : 1;
}

async function measure(settings: RunSettings, output: Output): Promise<void> {
  const { curveOf, run } = await import('./run.ts');
  const summary = await run(settings);
  print(summary);
  if (output.html !== undefined) {
    const curve = await curveOf(settings.workload, output.curve, settings.directory);
    const { reportOf } = await import('./report/report.ts');
    writeFileSync(output.html, reportOf(summary, curve));
  }
  if (output.json) console.log(JSON.stringify(summary));
  if (summary.errors > 0) process.exitCode = 1;
  const { yardstickRatio = 1 } = summary;
  if (yardstickRatio >= output.ratioMin) return;
  console.error(`error: ${yardstickRatio} of the yardstick, less than ${output.ratioMin}`);
  process.exitCode = 1;
}

async function explain(
  settings: RunSettings,
  { costPairs, json, trace }: ExplainOutput,
): Promise<void> {
  const { watch } = await import('./run.ts');
  const { explanationOf, traceOf } = await import('./microscope/explain.ts');
  const { cost, watched } = await watch(settings, costPairs);
  const explanation = explanationOf(watched, cost);
  printExplanation(explanation);
  if (trace !== undefined)
    writeFileSync(trace, traceOf(spansOf(watched.replicas, watched.clients)));
  if (json) console.log(JSON.stringify(explanation));
}

async function compareWith(settings: CompareSettings, isJson: boolean): Promise<void> {
  const { compare } = await import('./compare/compare.ts');
  const comparison = await compare(settings);
  printComparison(comparison);
  if (isJson) console.log(JSON.stringify(comparison));
  if (comparison.errors > 0) process.exitCode = 1;
}

/** This process is one of those that a measurement has started. */
async function playPart(part: string | undefined): Promise<void> {
  switch (part) {
    case 'replica':
      return answer((await import('./parts/replica.ts')).replicaAnswers);
    case 'client':
      return answer((await import('./parts/client.ts')).clientAnswers);
    case 'pipe':
      return answer((await import('./yardstick/pipe.ts')).pipeAnswers);
    case 'pipe-writer':
      return answer((await import('./yardstick/writer.ts')).writerAnswers);
    case 'log-thread':
      return (await import('./yardstick/log-thread.ts')).writeForEver();
    default:
      throw new Error(`there is no part ${part}`);
  }
}
