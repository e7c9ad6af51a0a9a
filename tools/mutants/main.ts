/**
 * `npm run mutants`: applies each mutant to a copy of the sources and checks that its tests kill
 * it, both with and without contracts. Prints a JSON summary as the last line.
 */
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { changedFiles, selectRecentMutants } from './recent.ts';
import { membershipSeedsTestFile } from './sandbox.ts';
import { mutants } from './list/all.ts';
import { MutantRunner } from './mutant-runner.ts';
import type { Mutant } from './mutant.ts';
import { formatVerdict, saveResults, loadResults, summarizeVerdicts } from './report.ts';
import { killingTrials, seedsTrial, type Verdict, testMutant, checkControlRun } from './verdict.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const { values } = parseArgs({
  options: {
    only: { type: 'string', multiple: true },
    recent: { type: 'string' },
    jobs: { type: 'string', default: String(Math.min(2, availableParallelism())) },
    json: { type: 'boolean', default: false },
    'killers-only': { type: 'boolean', default: false },
    simulated: { type: 'boolean', default: false },
    write: { type: 'boolean', default: false },
  },
});

const { only, simulated } = values;
const isKillersOnly = values['killers-only'] || simulated;
/** A generous limit that only serves to detect a hang. */
const trialTimeoutMs = simulated ? 600_000 : 180_000;
if (isKillersOnly && values.write) {
  console.error('--write cannot be combined with --killers-only or --simulated');
  process.exit(2);
}
const recent = values.recent === undefined ? undefined : Number(values.recent);
if (recent !== undefined && !(Number.isSafeInteger(recent) && recent >= 1)) {
  console.error(`--recent must be a positive integer, got "${values.recent}"`);
  process.exit(2);
}
/** With --simulated, the simulator alone must kill these membership change mutants. */
const simulatedMutantNames = [
  'leaves a configuration before its stop',
  'saves a snapshot at a stop with the old membership',
  'identifies a member by replica ID without its store',
  'lets a non-voter promise',
];
const simulatedMutants = simulatedMutantNames.map((name) => {
  const mutant = mutants.find((candidate) => candidate.name === name);
  if (mutant === undefined) throw new Error(`there is no mutant named '${name}'`);
  return { ...mutant, killers: [membershipSeedsTestFile] };
});
const matching = (simulated ? simulatedMutants : mutants).filter(
  ({ name, file }) => only === undefined || only.some((text) => `${file} ${name}`.includes(text)),
);
const selected =
  recent === undefined ? matching : selectRecentMutants(matching, changedFiles(root), recent);
process.exitCode = await main(selected);

async function main(selectedMutants: readonly Mutant[]): Promise<number> {
  const startedMs = performance.now();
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
    // --write records the first failure of a full run, so it must not start from earlier results.
    const previousResults = values.write ? [] : loadResults(root);
    const verdicts = await runInParallel(selectedMutants, runners, async (mutant, runner) => {
      const previous = previousResults.find((result) => result.mutant === mutant.name);
      const verdict = await testMutant(mutant, runner, { isKillersOnly, previous });
      if (!values.json) console.log(formatVerdict(verdict));
      return verdict;
    });
    const seedTrials = verdicts.some((verdict) => verdict.seeds === 'found') ? [seedsTrial] : [];
    const controlResults = await runInParallel(
      [...seedTrials, ...killingTrials(verdicts)],
      runners,
      checkControlRun,
    );
    const controlFailures = controlResults.filter((failure) => failure !== undefined);
    for (const failure of controlFailures) console.error(`FAIL without any mutant: ${failure}`);
    const seconds = (performance.now() - startedMs) / 1_000;
    return reportResults(verdicts, seconds, controlFailures.length);
  } finally {
    await close();
  }
}

function reportResults(
  verdicts: readonly Verdict[],
  seconds: number,
  controlFailureCount: number,
): number {
  const summary = summarizeVerdicts(verdicts, seconds);
  for (const verdict of verdicts) {
    if (verdict.outcome !== 'killed') console.error(`FAIL ${formatVerdict(verdict)}`);
  }
  if (values.json) console.log(JSON.stringify(verdicts, null, 2));
  if (values.write) saveResults(verdicts, mutants, root);
  console.log(JSON.stringify(summary));
  return verdicts.length > 0 && summary.killed === summary.mutants && controlFailureCount === 0
    ? 0
    : 1;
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
