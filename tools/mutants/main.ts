/** `npm run mutants`: applies mutants to a copy of the sources, and expects tests to fail. */
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { changedFiles, selectRecentMutants } from './recent.ts';
import { membershipSeedsTestFile } from './sandbox.ts';
import { mutants } from './list/all.ts';
import { MutantRunner } from './mutant-runner.ts';
import type { Mutant } from './mutant.ts';
import { testMutant, checkControlRun } from './verdict.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const { values } = parseArgs({
  options: {
    only: { type: 'string', multiple: true },
    recent: { type: 'string' },
    jobs: { type: 'string', default: String(Math.min(2, availableParallelism())) },
    simulated: { type: 'boolean', default: false },
  },
});

const { only, simulated } = values;
/** A generous limit that only serves to detect a hang. */
const trialTimeoutMs = simulated ? 600_000 : 180_000;
const recent = values.recent === undefined ? undefined : Number(values.recent);
if (recent !== undefined && !(Number.isSafeInteger(recent) && recent >= 1)) {
  console.error(`--recent must be a positive integer, got "${values.recent}"`);
  process.exit(2);
}
/** With --simulated, the simulator alone must kill these mutants, in these test files. */
const simulatedKillers = {
  'P9: removes calls from a multicall that may have executed':
    'packages/simulator/test/integration/simulate-multicalls.test.ts',
  'R2: leaves a configuration before its stop': membershipSeedsTestFile,
  'R8: saves a snapshot at a stop with the old membership': membershipSeedsTestFile,
  'S2: identifies a member by replica ID without its store': membershipSeedsTestFile,
  'S2: lets a non-voter promise': membershipSeedsTestFile,
};
const simulatedMutants = Object.entries(simulatedKillers).map(([name, killer]) => {
  const mutant = mutants.find((candidate) => candidate.name === name);
  if (mutant === undefined) throw new Error(`there is no mutant named '${name}'`);
  return { ...mutant, killer };
});
const matching = (simulated ? simulatedMutants : mutants).filter(
  ({ name, file }) => only === undefined || only.some((text) => `${file} ${name}`.includes(text)),
);
const selected =
  recent === undefined ? matching : selectRecentMutants(matching, changedFiles(root), recent);
process.exitCode = await main(selected);

async function main(selectedMutants: readonly Mutant[]): Promise<number> {
  const runners = Array.from(
    { length: Number(values.jobs) },
    () => new MutantRunner(root, trialTimeoutMs),
  );
  const close = async (): Promise<void> => {
    await Promise.all(runners.map((runner) => runner.close()));
  };
  // Delete the sandboxes when interrupted.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => void close().finally(() => process.exit(1)));
  }
  try {
    const kills = await runInParallel(selectedMutants, runners, async (mutant, runner) => {
      const { detail, outcome } = await testMutant(mutant, runner);
      console.log(`${outcome === 'killed' ? '' : 'FAIL '}${mutant.name} → ${outcome}: ${detail}`);
      return outcome === 'killed';
    });
    // A test that always fails proves nothing, so run the killers on the original sources too.
    const killers = [...new Set(selectedMutants.map(({ killer }) => killer))];
    const controlResults = await runInParallel(killers, runners, checkControlRun);
    const controlFailures = controlResults.filter((failure) => failure !== undefined);
    for (const failure of controlFailures) console.log(`FAIL without any mutant: ${failure}`);
    const passed = kills.filter((isKilled) => isKilled).length;
    const failed = kills.length - passed + controlFailures.length;
    console.log(`${passed} passed, ${failed} failed, 0 skipped`);
    return passed > 0 && failed === 0 ? 0 : 1;
  } finally {
    await close();
  }
}

/** Runs each item on the next free runner. The results are in the order of the items. */
async function runInParallel<T, R>(
  items: readonly T[],
  runners: readonly MutantRunner[],
  run: (item: T, runner: MutantRunner) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  const queue = [...items.entries()];
  const work = async (runner: MutantRunner): Promise<void> => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      const [i, item] = next;
      results[i] = await run(item, runner);
    }
  };
  await Promise.all(runners.map(work));
  return results;
}
