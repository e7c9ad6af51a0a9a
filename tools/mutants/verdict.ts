/** Determines which test kills a mutant, both with and without contracts. */
import { fixedSeedsTestFile } from './sandbox.ts';
import type { MutantRecord } from './document.ts';
import type { MutantRunner } from './mutant-runner.ts';
import type { Mutant } from './mutant.ts';
import type { Build, TestFailure, Trial } from './messages.ts';

/** The test that failed, and the first contract that it violated, if any. */
export interface Kill {
  readonly trial: Trial;
  readonly test: string;
  readonly contract: string | undefined;
}

export type TrialRunner = Pick<MutantRunner, 'runTrial' | 'withMutant'>;

export type MutantOutcome = 'killed' | 'survived' | 'timed out' | 'does not apply';

export interface Verdict {
  readonly mutant: Mutant;
  readonly outcome: MutantOutcome;
  readonly reason: string | undefined;
  readonly contracts: Kill | undefined;
  readonly plain: Kill | undefined;
  /** Whether the fixed seeds found the mutant. Undefined if they were not run for it. */
  readonly seeds: 'found' | 'not found' | 'no answer' | undefined;
  readonly seconds: number;
}

export interface VerdictOptions {
  /** Skips the simulator's fixed seeds. */
  readonly isKillersOnly?: boolean;
  /** The tests that killed the mutant last time. They are tried first, each in isolation. */
  readonly previous?: PreviousKillers | undefined;
}

type PreviousKillers = Pick<MutantRecord, 'killer' | 'test' | 'plainKiller' | 'plainTest'>;

export async function testMutant(
  mutant: Mutant,
  runner: TrialRunner,
  { isKillersOnly = false, previous }: VerdictOptions = {},
): Promise<Verdict> {
  const startedMs = performance.now();
  const createVerdict = (outcome: MutantOutcome, details: Partial<Verdict> = {}): Verdict => {
    const seconds = (performance.now() - startedMs) / 1_000;
    const defaults = {
      reason: undefined,
      contracts: undefined,
      plain: undefined,
      seeds: undefined,
    };
    return { mutant, outcome, seconds, ...defaults, ...details };
  };
  try {
    return await runner.withMutant(mutant, async () => {
      const contracts = await findKill(planTrials(mutant, 'contracts', previous), runner);
      const plain = await findKill(planTrials(mutant, 'plain', previous), runner);
      const seeds = isKillersOnly ? undefined : await runFixedSeeds(mutant, runner);
      const details = { contracts: asKill(contracts), plain: asKill(plain), seeds };
      const failedOutcomes = [contracts, plain].filter((result) => typeof result === 'string');
      return createVerdict(failedOutcomes[0] ?? 'killed', details);
    });
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return createVerdict('does not apply', { reason });
  }
}

const asKill = (result: Kill | MutantOutcome): Kill | undefined =>
  typeof result === 'string' ? undefined : result;

function planTrials(
  { killers }: Mutant,
  build: Build,
  previous: PreviousKillers | undefined,
): Trial[] {
  const wholeFiles = killers.map((file) => ({ build, file }));
  if (previous === undefined) return wholeFiles;
  const [file, only] =
    build === 'plain'
      ? [previous.plainKiller, previous.plainTest]
      : [previous.killer, previous.test];
  return killers.includes(file) ? [{ build, file, only }, ...wholeFiles] : wholeFiles;
}

async function findKill(
  trials: readonly Trial[],
  runner: TrialRunner,
): Promise<Kill | 'survived' | 'timed out'> {
  let outcome: 'survived' | 'timed out' = 'survived';
  for (const trial of trials) {
    const response = await runner.runTrial(trial);
    if (response === undefined || isTimeout(response.failure)) outcome = 'timed out';
    else if (response.failure !== undefined) return createKill(trial, response.failure);
  }
  return outcome;
}

/** The simulator runs these folders, but substitutes the network and the disk. */
const isSimulated = ({ file }: Mutant): boolean =>
  /^packages\/core\/src\/(paxos|engine|application|proposals|metrics|codec)\//.test(file);

async function runFixedSeeds(mutant: Mutant, runner: TrialRunner): Promise<Verdict['seeds']> {
  if (!isSimulated(mutant)) return undefined;
  const response = await runner.runTrial(seedsTrial, seedsTimeoutMs);
  if (response === undefined) return 'no answer';
  return response.failure === undefined ? 'not found' : 'found';
}

export const seedsTrial: Trial = { build: 'plain', file: fixedSeedsTestFile };
const seedsTimeoutMs = 4_000;

/** A mutant that does not compile is invalid, because any test would kill it. */
function createKill(trial: Trial, { test, message, contract }: TestFailure): Kill {
  if (test === undefined) {
    throw new Error(`the mutant stops ${trial.file} from loading: ${message}`);
  }
  return { trial, test, contract };
}

/** A timeout does not show what is wrong, so it does not count as a kill. */
const isTimeout = (failure: TestFailure | undefined): boolean =>
  failure !== undefined && / timed out in \d+ ?ms/.test(failure.message);

/** Returns the distinct trials that killed these mutants. */
export function killingTrials(verdicts: readonly Verdict[]): Trial[] {
  const trials = verdicts.flatMap(({ contracts, plain }) =>
    [contracts, plain].flatMap((result) => result?.trial ?? []),
  );
  return [...new Map(trials.map((trial) => [JSON.stringify(trial), trial])).values()];
}

/** Runs a trial without a mutant. Returns a message unless it passes, as a valid killer must. */
export async function checkControlRun(
  trial: Trial,
  runner: TrialRunner,
): Promise<string | undefined> {
  const label = `${trial.file}, ${trial.build}`;
  const response = await runner.runTrial(trial);
  if (response === undefined) return `${label}: timed out`;
  const { failure, passed } = response;
  if (failure !== undefined) return `${label}: ${failure.test ?? 'the file'}: ${failure.message}`;
  return passed === 0 ? `${label}: no test ran` : undefined;
}
