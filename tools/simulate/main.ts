/**
 * Runs simulator seeds. Prints a JSON summary as the last line, or the command that replays a
 * failure. Exit codes: 127 contract violation or crash, 128 liveness, 129 safety.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type SimulateArguments, parseArguments } from './arguments.ts';
import { ProcessPool } from './process-pool.ts';
import { summarizeRuntimeSeeds } from './run-runtime-seed.ts';
import { runSeeds } from './run-seeds.ts';
import { type SeedCase, runSeed, type SeedResult, formatReplayCommand } from './run-seed.ts';
import { formatScript, shrinkFailure } from './shrink.ts';
import { summarize } from './summary.ts';

const exitCodes = { contract: 127, liveness: 128, safety: 129 } as const;
const scriptsFolder = new URL('../../packages/simulator/test/scripts/', import.meta.url);

const cliArgs = parseArguments();
const pool = new ProcessPool(cliArgs.trace ? 0 : cliArgs.jobs, cliArgs.build);
process.exitCode = await main(cliArgs);
await pool.close();

async function main(args: SimulateArguments): Promise<number> {
  if (args.seed === undefined) return runMany(args);
  const seedCase: SeedCase = { ...args.overrides, seed: args.seed };
  const result = args.trace
    ? await runSeed(seedCase, (line) => console.log(line))
    : await pool.run(seedCase);
  if (result.failure === undefined) {
    console.log(JSON.stringify((seedCase.runtimes ? summarizeRuntimeSeeds : summarize)([result])));
    return 0;
  }
  return args.shrink ? shrink(result) : reportFailure(result);
}

async function runMany(args: SimulateArguments): Promise<number> {
  const startedMs = performance.now();
  const elapsedSeconds = (): number => (performance.now() - startedMs) / 1_000;
  const stop = new AbortController();
  // On SIGTERM, finish the running seeds and print the summary.
  process.once('SIGTERM', () => stop.abort());
  let exitCode = 0;
  const { passed, seedRanges } = await runSeeds(args, {
    run: (seedCase) => pool.run(seedCase),
    onFailure: (result) => (exitCode = Math.max(exitCode, reportFailure(result))),
    elapsedSeconds,
    signal: stop.signal,
  });
  if (exitCode !== 0 && !args.keepGoing) return exitCode;
  if (args.overrides.runtimes === true) {
    const run = { which: seedRanges, seconds: Math.round(elapsedSeconds()) };
    console.log(JSON.stringify({ ...run, ...summarizeRuntimeSeeds(passed) }));
    return exitCode;
  }
  const summary = summarize(passed);
  const perSecond = Math.round(summary.simulatedSeconds / elapsedSeconds() / args.jobs);
  const faults = Object.values(summary.faults).reduce((a, b) => a + b, 0);
  const { seeds, commands } = summary;
  console.log(
    `${seeds} seeds passed (${seedRanges}), with ${faults} faults and ${commands} commands.`,
  );
  const totals = { which: seedRanges, seconds: Math.round(elapsedSeconds()), ...summary };
  console.log(JSON.stringify({ ...totals, simulatedSecondsPerSecondAndJob: perSecond }));
  return exitCode;
}

async function shrink(failed: SeedResult): Promise<number> {
  const smallest = await shrinkFailure(
    failed,
    (seedCase) => pool.run(seedCase),
    (smaller) => console.log(`step ${smaller.failure?.step}: ${formatReplayCommand(smaller.case)}`),
  );
  mkdirSync(scriptsFolder, { recursive: true });
  const file = new URL(`seed-${failed.case.seed}.script`, scriptsFolder);
  writeFileSync(file, formatScript(smallest));
  console.log(`saved as ${fileURLToPath(file)}`);
  return reportFailure(smallest);
}

function reportFailure({ case: seedCase, failure }: SeedResult): number {
  if (failure === undefined) return 0;
  const { kind, message, step, atMs } = failure;
  console.error(
    `seed ${seedCase.seed}, step ${step}, ${(atMs / 1_000).toFixed(3)} s: ${kind}: ${message}`,
  );
  console.error(`replay: ${formatReplayCommand(seedCase)}`);
  return exitCodes[kind];
}
