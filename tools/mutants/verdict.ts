/** Does a mutant die, of what, and with contracts as well as without? */
import { fixedSeeds } from './copy.ts';
import type { Result } from './document.ts';
import type { Lane } from './lane.ts';
import type { Mutant } from './mutant.ts';
import type { Build, Failure, Trial } from './questions.ts';

/** Of a test in a file, or of a contract that spoke in it first. */
export interface Death {
  readonly trial: Trial;
  readonly test: string;
  readonly contract: string | undefined;
}

/** As much of a lane as is asked here. */
export type Asked = Pick<Lane, 'ask' | 'with'>;

export type Outcome = 'killed' | 'survived' | 'timed out' | 'does not apply';

export interface Verdict {
  readonly mutant: Mutant;
  readonly outcome: Outcome;
  readonly why: string | undefined;
  readonly contracts: Death | undefined;
  readonly plain: Death | undefined;
  /** Whether a fixed range of seeds would have found it; undefined where they do not reach. */
  readonly seeds: 'found' | 'not found' | 'no answer' | undefined;
  readonly seconds: number;
}

export interface VerdictOptions {
  /** The seeds are left out. */
  readonly isKillersOnly?: boolean;
  /** What killed it the last time is tried first, without the other tests of its file. */
  readonly earlier?: Earlier | undefined;
}

type Earlier = Pick<Result, 'killer' | 'test' | 'plainKiller' | 'plainTest'>;

export async function verdictOf(
  mutant: Mutant,
  lane: Asked,
  { isKillersOnly = false, earlier }: VerdictOptions = {},
): Promise<Verdict> {
  const startedMs = performance.now();
  const told = (outcome: Outcome, deaths: Partial<Verdict> = {}): Verdict => {
    const seconds = (performance.now() - startedMs) / 1_000;
    const none = { why: undefined, contracts: undefined, plain: undefined, seeds: undefined };
    return { mutant, outcome, seconds, ...none, ...deaths };
  };
  try {
    return await lane.with(mutant, async () => {
      const contracts = await deathOf(trialsOf(mutant, 'contracts', earlier), lane);
      const plain = await deathOf(trialsOf(mutant, 'plain', earlier), lane);
      const seeds = isKillersOnly ? undefined : await foundBySeeds(mutant, lane);
      const deaths = { contracts: asDeath(contracts), plain: asDeath(plain), seeds };
      const wrong = [contracts, plain].filter((each) => typeof each === 'string');
      return told(wrong[0] ?? 'killed', deaths);
    });
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return told('does not apply', { why });
  }
}

const asDeath = (death: Death | Outcome): Death | undefined =>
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
  lane: Asked,
): Promise<Death | 'survived' | 'timed out'> {
  let alive: 'survived' | 'timed out' = 'survived';
  for (const trial of trials) {
    const answer = await lane.ask(trial);
    if (answer === undefined || isTimeOut(answer.failure)) alive = 'timed out';
    else if (answer.failure !== undefined) return deathIn(trial, answer.failure);
  }
  return alive;
}

/** What the simulator runs, apart from the network and the disk, which it has its own of. */
const isSimulated = ({ file }: Mutant): boolean =>
  /^packages\/core\/src\/(paxos|host|codec)\//.test(file);

async function foundBySeeds(mutant: Mutant, lane: Asked): Promise<Verdict['seeds']> {
  if (!isSimulated(mutant)) return undefined;
  const answer = await lane.ask(seedsTrial, seedsMsMax);
  if (answer === undefined) return 'no answer';
  return answer.failure === undefined ? 'not found' : 'found';
}

export const seedsTrial: Trial = { build: 'plain', file: fixedSeeds };
const seedsMsMax = 4_000;

/** What does not compile is no mutant: anything would find it. */
function deathIn(trial: Trial, { test, message, contract }: Failure): Death {
  if (test === undefined) throw new Error(`with it ${trial.file} does not load: ${message}`);
  return { trial, test, contract };
}

/** Whoever waited in vain has not said what is wrong: that is no kill. */
const isTimeOut = (failure: Failure | undefined): boolean =>
  failure !== undefined && / timed out in \d+ ?ms/.test(failure.message);

/** What has killed these mutants, each once. */
export function deadlyTrials(verdicts: readonly Verdict[]): Trial[] {
  const trials = verdicts.flatMap(({ contracts, plain }) =>
    [contracts, plain].flatMap((death) => death?.trial ?? []),
  );
  return [...new Map(trials.map((trial) => [JSON.stringify(trial), trial])).values()];
}

/** Says so if it fails, or takes too long, without any mutant: then it proves nothing. */
export async function whyBroken(trial: Trial, lane: Asked): Promise<string | undefined> {
  const which = `${trial.file}, ${trial.build}`;
  const answer = await lane.ask(trial);
  if (answer === undefined) return `${which}: no answer in time`;
  const { failure, passed } = answer;
  if (failure !== undefined) return `${which}: ${failure.test ?? 'the file'}: ${failure.message}`;
  return passed === 0 ? `${which}: it has no test` : undefined;
}
