import type { SimulateArguments } from './arguments.ts';
import type { SeedCase, SeedResult } from './run-seed.ts';

export type RunSeedsOptions = Pick<
  SimulateArguments,
  'firstSeed' | 'firstFreshSeed' | 'jobs' | 'keepGoing' | 'minutes' | 'seeds' | 'overrides'
>;

export interface SeedRunner {
  readonly run: (one: SeedCase) => Promise<SeedResult>;
  /** As soon as it is known: a run may take hours. */
  readonly onFailure: (outcome: SeedResult) => void;
  /** Since the run began. */
  readonly elapsedSeconds: () => number;
  /** No further seed begins. */
  readonly signal: AbortSignal;
}

/**
 * Fixed seeds first, then fresh ones while there is time: at least half of it, however slow the
 * machine is. `which` names those that have held.
 */
export async function runSeeds(
  wanted: RunSeedsOptions,
  runner: SeedRunner,
): Promise<{ readonly passed: readonly SeedResult[]; readonly seedRanges: string }> {
  const { firstSeed, firstFreshSeed, minutes, seeds } = wanted;
  const passed: SeedResult[] = [];
  const failed: number[] = [];
  const taken = { fixed: 0, fresh: 0 };
  const secondsMax = (minutes ?? Infinity) * 60;
  const hasMore = (): boolean => {
    if (runner.signal.aborted || (failed.length > 0 && !wanted.keepGoing)) return false;
    return minutes === undefined ? taken.fixed < seeds : runner.elapsedSeconds() < secondsMax;
  };
  const lane = async (): Promise<void> => {
    while (hasMore()) {
      const isFixed = taken.fixed < seeds && runner.elapsedSeconds() <= secondsMax / 2;
      const seed = isFixed ? firstSeed + taken.fixed++ : firstFreshSeed + taken.fresh++;
      const outcome = await runner.run({ ...wanted.overrides, seed });
      if (outcome.failure === undefined) passed.push(outcome);
      else {
        failed.push(seed);
        runner.onFailure(outcome);
      }
    }
  };
  await Promise.all(Array.from({ length: wanted.jobs }, lane));
  const words = [`${firstSeed}–${firstSeed + taken.fixed - 1}`];
  if (taken.fresh > 0) words.push(`${firstFreshSeed}–${firstFreshSeed + taken.fresh - 1}`);
  if (failed.length > 0) words.push(`not ${failed.toSorted((a, b) => a - b).join(' ')}`);
  if (wanted.overrides.coverSnapshots === true) words.push('crossing');
  if ((wanted.overrides.soakMsMax ?? 0) > 0) words.push('long');
  return { passed, seedRanges: words.join(', ') };
}
