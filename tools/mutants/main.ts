// Breaks one rule after the other in a copy of the sources, and sees who notices: each mutant has
// to be killed by a test that it names, with contracts and without. The last line is JSON.
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { changedFiles, selectRecentMutants } from './recent.ts';
import { memberSeedsTestFile } from './sandbox.ts';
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
/** Only detects a hang. */
const answerMsMax = simulated ? 600_000 : 180_000;
if (isKillersOnly && values.write) {
  console.error('--write needs killers and seeds: leave --killers-only and --simulated out');
  process.exit(2);
}
const recent = values.recent === undefined ? undefined : Number(values.recent);
if (recent !== undefined && !(Number.isSafeInteger(recent) && recent >= 1)) {
  console.error(`--recent takes a positive number of mutants, not "${values.recent}"`);
  process.exit(2);
}
/** With --simulated nobody but the simulator is asked: R2, R8 and S2. */
const ofChanges = [
  'leave a configuration before its stop',
  'snapshot with the wrong membership',
  'membership by id only',
  'a store that is not named promises',
];
const bySimulator = ofChanges.map((name) => {
  const mutant = mutants.find((each) => each.name === name);
  if (mutant === undefined) throw new Error(`no mutant is named '${name}' any more`);
  return { ...mutant, killers: [memberSeedsTestFile] };
});
const matching = (simulated ? bySimulator : mutants).filter(
  ({ name, file }) => only === undefined || only.some((part) => `${file} ${name}`.includes(part)),
);
const chosen =
  recent === undefined ? matching : selectRecentMutants(matching, changedFiles(root), recent);
process.exitCode = await main(chosen);

async function main(list: readonly Mutant[]): Promise<number> {
  const startedMs = performance.now();
  const lanes = Array.from(
    { length: Number(values.jobs) },
    () => new MutantRunner(root, answerMsMax),
  );
  const close = async (): Promise<void> => {
    await Promise.all(lanes.map((lane) => lane.close()));
  };
  // Whoever is told to stop leaves no copies behind.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => void close().finally(() => process.exit(1)));
  }
  try {
    // What is written down is who reports first when all the killers run.
    const saved = values.write ? [] : loadResults(root);
    const verdicts = await spread(list, lanes, async (mutant, lane) => {
      const previous = saved.find((result) => result.mutant === mutant.name);
      const verdict = await testMutant(mutant, lane, { isKillersOnly, previous });
      if (!values.json) console.log(formatVerdict(verdict));
      return verdict;
    });
    const seeds = verdicts.some((verdict) => verdict.seeds === 'found') ? [seedsTrial] : [];
    const controls = await spread([...seeds, ...killingTrials(verdicts)], lanes, checkControlRun);
    const broken = controls.filter((why) => why !== undefined);
    for (const why of broken) console.error(`FAIL without any mutant: ${why}`);
    const seconds = (performance.now() - startedMs) / 1_000;
    return finish(verdicts, seconds, broken.length);
  } finally {
    await close();
  }
}

function finish(verdicts: readonly Verdict[], seconds: number, broken: number): number {
  const summary = summarizeVerdicts(verdicts, seconds);
  for (const verdict of verdicts) {
    if (verdict.outcome !== 'killed') console.error(`FAIL ${formatVerdict(verdict)}`);
  }
  if (values.json) console.log(JSON.stringify(verdicts, null, 2));
  if (values.write) saveResults(verdicts, mutants, root);
  console.log(JSON.stringify(summary));
  return verdicts.length > 0 && summary.killed === summary.mutants && broken === 0 ? 0 : 1;
}

/** Each lane takes the next one when it is free; the results are in the order of the items. */
async function spread<T, R>(
  items: readonly T[],
  lanes: readonly MutantRunner[],
  run: (item: T, lane: MutantRunner) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  const waiting = [...items.entries()];
  const work = async (lane: MutantRunner): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const [i, item] = next;
      results[i] = await run(item, lane);
    }
  };
  await Promise.all(lanes.map(work));
  return results;
}
