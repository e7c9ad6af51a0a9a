// Runs seeds of the simulator: production code on simulated time, network and disks. One seed, one
// trace. The last line is JSON; a failure prints the seed, the step and the line that replays it.
// Exit codes: 127 contract or crash, 128 liveness, 129 safety.
import { mkdirSync, writeFileSync } from 'node:fs';
import { type SimulateArguments, parseArguments } from './arguments.ts';
import { ProcessPool } from './process-pool.ts';
import { runSeeds } from './run-seeds.ts';
import { type SeedCase, runSeed, type SeedResult, formatReplayCommand } from './run-seed.ts';
import { formatScript, shrinkFailure } from './shrink.ts';
import { summarize } from './summary.ts';

const exitCodes = { contract: 127, liveness: 128, safety: 129 } as const;
const scripts = new URL('../../packages/core/test/scripts/', import.meta.url);

const given = parseArguments();
const pool = new ProcessPool(given.trace ? 0 : given.jobs, given.build);
process.exitCode = await main(given);
pool.close();

async function main(args: SimulateArguments): Promise<number> {
  if (args.seed === undefined) return runMany(args);
  const one: SeedCase = { ...args.overrides, seed: args.seed };
  const outcome = args.trace
    ? await runSeed(one, (line) => console.log(line))
    : await pool.run(one);
  if (outcome.failure === undefined) {
    console.log(JSON.stringify(summarize([outcome])));
    return 0;
  }
  return args.shrink ? shrink(outcome) : report(outcome);
}

async function runMany(args: SimulateArguments): Promise<number> {
  const startedMs = performance.now();
  const elapsedSeconds = (): number => (performance.now() - startedMs) / 1_000;
  const stop = new AbortController();
  // What was run so far counts.
  process.once('SIGTERM', () => stop.abort());
  let exitCode = 0;
  const { passed, seedRanges } = await runSeeds(args, {
    run: (one) => pool.run(one),
    onFailure: (outcome) => (exitCode = Math.max(exitCode, report(outcome))),
    elapsedSeconds,
    signal: stop.signal,
  });
  if (exitCode !== 0 && !args.keepGoing) return exitCode;
  const summary = summarize(passed);
  const perSecond = Math.round(summary.simulatedSeconds / elapsedSeconds() / args.jobs);
  const faults = Object.values(summary.faults).reduce((a, b) => a + b, 0);
  const { seeds, commands } = summary;
  console.log(
    `${seeds} seeds passed (${seedRanges}), with ${faults} faults and ${commands} commands.`,
  );
  const figures = { which: seedRanges, seconds: Math.round(elapsedSeconds()), ...summary };
  console.log(JSON.stringify({ ...figures, simulatedSecondsPerSecondAndJob: perSecond }));
  return exitCode;
}

async function shrink(failed: SeedResult): Promise<number> {
  const found = await shrinkFailure(
    failed,
    (one) => pool.run(one),
    (smaller) => console.log(`step ${smaller.failure?.step}: ${formatReplayCommand(smaller.case)}`),
  );
  mkdirSync(scripts, { recursive: true });
  const file = new URL(`seed-${failed.case.seed}.script`, scripts);
  writeFileSync(file, formatScript(found));
  console.log(`saved as ${file.pathname}`);
  return report(found);
}

function report({ case: one, failure }: SeedResult): number {
  if (failure === undefined) return 0;
  const { kind, message, step, atMs } = failure;
  console.error(
    `seed ${one.seed}, step ${step}, ${(atMs / 1_000).toFixed(3)} s: ${kind}: ${message}`,
  );
  console.error(`replay: ${formatReplayCommand(one)}`);
  return exitCodes[kind];
}
