/**
 * Connects a target to Jazzer.js, which instruments JavaScript and drives it with libFuzzer. Only
 * this folder needs Jazzer.js to be installed.
 */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { register } from 'node:module';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type FileCoverage, pathOf } from '../job.ts';
import type { FuzzTarget } from '../target.ts';
import { loadFuzzer } from './load-fuzzer.ts';

const root = pathOf('../..');
const fuzzer = loadFuzzer();
// Instrumented code refers to these globals.
Object.assign(globalThis, { Fuzzer: fuzzer, __jazzer_registerSourceMap: () => {} });

/** Loads a second copy of a target and its imports, in which `files` report their coverage. */
export async function importInstrumented(
  path: string,
  files: readonly string[],
): Promise<FuzzTarget> {
  const data = { includes: files, excludes: [], coverage: true };
  // Jazzer.js has only an asynchronous hook, which `registerHooks` cannot run.
  register('./instrument-hooks.mjs', import.meta.url, { data });
  const module = (await import(`${pathToFileURL(path).href}?instrumented`)) as {
    target: FuzzTarget;
  };
  // Jazzer.js silently skips a file that it cannot parse, and would then fuzz without feedback.
  const instrumented = branchCoverage().map(({ file }) => file);
  const missing = files.filter((file) => !instrumented.some((name) => name.includes(file)));
  if (missing.length === 0) return module.target;
  throw new Error(`${missing.join(', ')} was not instrumented; check that the target imports it`);
}

/** The counters that Istanbul keeps for one file: for each branching point, one per branch. */
interface IstanbulCoverage {
  readonly b: Record<string, readonly number[]>;
  readonly branchMap: Record<string, { line: number; locations: { start: { line?: number } }[] }>;
}

export function branchCoverage(): FileCoverage[] {
  const { __coverage__ = {} } = globalThis as { __coverage__?: Record<string, IstanbulCoverage> };
  return Object.entries(__coverage__).map(([path, { b, branchMap }]) => {
    const branches = Object.entries(branchMap).flatMap(([id, { line, locations }]) =>
      locations.map(({ start }, i) => ({ line: start.line ?? line, isMissed: b[id]?.[i] === 0 })),
    );
    const missedLines = branches.filter(({ isMissed }) => isMissed).map(({ line }) => line);
    return { file: relative(root, path), branches: branches.length, missedLines };
  });
}

const costLevels = fuzzer.coverageTracker.createModuleCounters(32);

/**
 * Makes libFuzzer keep the first input that reaches each share of the memory limit, as if it had
 * taken a new branch. The fuzzer can then work its way up to the limit.
 */
export function rewardCost(share: number): void {
  if (share > 0) costLevels[Math.floor(Math.sqrt(share) * (costLevels.length - 1))] = 1;
}

export interface FuzzOptions {
  readonly seeds: readonly Uint8Array[];
  /** The inputs that libFuzzer keeps go in a subfolder, where later runs find them. */
  readonly folder: string;
  readonly seconds: number;
  readonly inputBytesMax: number;
  readonly isAsync: boolean;
}

/** Calls `run` with generated inputs, until the time is up or it throws. */
export async function fuzz(
  run: (input: Uint8Array) => void | Promise<void>,
  options: FuzzOptions,
): Promise<void> {
  const [corpus, seeds] = [join(options.folder, 'corpus'), join(options.folder, 'seeds')];
  rmSync(seeds, { recursive: true, force: true });
  for (const folder of [corpus, seeds]) mkdirSync(folder, { recursive: true });
  for (const [i, seed] of options.seeds.entries()) writeFileSync(join(seeds, String(i)), seed);
  const flags = {
    max_total_time: options.seconds,
    max_len: options.inputBytesMax,
    len_control: 0, // Try long inputs from the start, because only they can exceed the limits.
    timeout: 60, // This only detects a hang.
    artifact_prefix: `${options.folder}/`,
    verbosity: 0,
    handle_int: 0,
    handle_term: 0,
    handle_segv: 0, // WebAssembly uses this signal for its bounds checks.
  };
  const args = ['fuzz', corpus, seeds, ...Object.entries(flags).map(([k, v]) => `-${k}=${v}`)];
  if (options.isAsync) await fuzzer.startFuzzingAsync(run, args);
  else await fuzzer.startFuzzing(run, args, /* on a signal */ () => process.exit(1));
}
