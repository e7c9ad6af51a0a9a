/** Does a mutant die, of what, and with contracts as well as without? */
import { fixedSeedsTestFile } from './sandbox.ts';
import type { MutantRecord } from './document.ts';
import type { MutantRunner } from './mutant-runner.ts';
import type { Mutant } from './mutant.ts';
import type { Build, TestFailure, Trial } from './messages.ts';

/** Of a test in a file, or of a contract that spoke in it first. */
export interface Kill {
  readonly trial: Trial;
  readonly test: string;
  readonly contract: string | undefined;
}

/** As much of a lane as is asked here. */
export type TrialRunner = Pick<MutantRunner, 'runTrial' | 'withMutant'>;

export type MutantOutcome = 'killed' | 'survived' | 'timed out' | 'does not apply';

export interface Verdict {
  readonly mutant: Mutant;
  readonly outcome: MutantOutcome;
  readonly reason: string | undefined;
  readonly contracts: Kill | undefined;
  readonly plain: Kill | undefined;
  /** Whether a fixed range of seeds would have found it; undefined where they do not reach. */
  readonly seeds: 'found' | 'not found' | 'no answer' | undefined;
  readonly seconds: number;
}

export interface VerdictOptions {
  /** The seeds are left out. */
  readonly isKillersOnly?: boolean;
  /** What killed it the last time is tried first, without the other tests of its file. */
  readonly previous?: Earlier | undefined;
}

type Earlier = Pick<MutantRecord, 'killer' | 'test' | 'plainKiller' | 'plainTest'>;

export async function testMutant(
  mutant: Mutant,
  lane: TrialRunner,
  { isKillersOnly = false, previous }: VerdictOptions = {},
): Promise<Verdict> {
  const startedMs = performance.now();
  const told = (outcome: MutantOutcome, deaths: Partial<Verdict> = {}): Verdict => {
    const seconds = (performance.now() - startedMs) / 1_000;
    const none = { reason: undefined, contracts: undefined, plain: undefined, seeds: undefined };
    return { mutant, outcome, seconds, ...none, ...deaths };
  };
  try {
    return await lane.withMutant(mutant, async () => {
      const contracts = await deathOf(trialsOf(mutant, 'contracts', previous), lane);
      const plain = await deathOf(trialsOf(mutant, 'plain', previous), lane);
      const seeds = isKillersOnly ? undefined : await foundBySeeds(mutant, lane);
      const deaths = { contracts: asDeath(contracts), plain: asDeath(plain), seeds };
      const wrong = [contracts, plain].filter((each) => typeof each === 'string');
      return told(wrong[0] ?? 'killed', deaths);
    });
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return told('does not apply', { reason });
  }
}

const asDeath = (death: Kill | MutantOutcome): Kill | undefined =>
  typeof death === 'string' ? undefined : death;

function trialsOf({ killers }: Mutant, build: Build, earlier: Earlier | undefined): Trial[] {
  const whole = killers.map((file) => ({ build, file }));
  if (earlier === undefined) return whole;
  const [file, only] =
    build === 'plain' ? [earlier.plainKiller, earlier.plainTest] : [earlier.killer, earlier.test];
  return killers.includes(file) ? [{ build, file, only }, ...whole] : whole;
}

async function deathOf(
  trials: readonly Trial[],
  lane: TrialRunner,
): Promise<Kill | 'survived' | 'timed out'> {
  let alive: 'survived' | 'timed out' = 'survived';
  for (const trial of trials) {
    const answer = await lane.runTrial(trial);
    if (answer === undefined || isTimeOut(answer.failure)) alive = 'timed out';
    else if (answer.failure !== undefined) return deathIn(trial, answer.failure);
  }
  return alive;
}

/** What the simulator runs, apart from the network and the disk, which it has its own of. */
const isSimulated = ({ file }: Mutant): boolean =>
  /^packages\/core\/src\/(paxos|engine|application|proposals|codec)\//.test(file);

async function foundBySeeds(mutant: Mutant, lane: TrialRunner): Promise<Verdict['seeds']> {
  if (!isSimulated(mutant)) return undefined;
  const answer = await lane.runTrial(seedsTrial, seedsMsMax);
  if (answer === undefined) return 'no answer';
  return answer.failure === undefined ? 'not found' : 'found';
}

export const seedsTrial: Trial = { build: 'plain', file: fixedSeedsTestFile };
const seedsMsMax = 4_000;

/** What does not compile is no mutant: anything would find it. */
function deathIn(trial: Trial, { test, message, contract }: TestFailure): Kill {
  if (test === undefined) throw new Error(`with it ${trial.file} does not load: ${message}`);
  return { trial, test, contract };
}

/** Whoever waited in vain has not said what is wrong: that is no kill. */
const isTimeOut = (failure: TestFailure | undefined): boolean =>
  failure !== undefined && / timed out in \d+ ?ms/.test(failure.message);

/** What has killed these mutants, each once. */
export function killingTrials(verdicts: readonly Verdict[]): Trial[] {
  const trials = verdicts.flatMap(({ contracts, plain }) =>
    [contracts, plain].flatMap((death) => death?.trial ?? []),
  );
  return [...new Map(trials.map((trial) => [JSON.stringify(trial), trial])).values()];
}

/** Says so if it fails, or takes too long, without any mutant: then it proves nothing. */
export async function checkControlRun(
  trial: Trial,
  lane: TrialRunner,
): Promise<string | undefined> {
  const which = `${trial.file}, ${trial.build}`;
  const answer = await lane.runTrial(trial);
  if (answer === undefined) return `${which}: no answer in time`;
  const { failure, passed } = answer;
  if (failure !== undefined) return `${which}: ${failure.test ?? 'the file'}: ${failure.message}`;
  return passed === 0 ? `${which}: it has no test` : undefined;
}
