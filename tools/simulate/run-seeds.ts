/** Schedules many seeds across parallel jobs. */
import type { SimulateArguments } from './arguments.ts';
import type { SeedCase, SeedResult } from './run-seed.ts';

export type RunSeedsOptions = Pick<
  SimulateArguments,
  'firstSeed' | 'firstFreshSeed' | 'jobs' | 'keepGoing' | 'minutes' | 'seeds' | 'overrides'
>;

export interface SeedRunner {
  readonly run: (seedCase: SeedCase) => Promise<SeedResult>;
  /** Called immediately for each failure, because a run may take hours. */
  readonly onFailure: (result: SeedResult) => void;
  readonly elapsedSeconds: () => number;
  /** Once aborted, no further seed starts. */
  readonly signal: AbortSignal;
}

/**
 * Runs the fixed seeds, then fresh ones until the time is up. Fresh seeds get at least half of the
 * time, however slow the machine is. `seedRanges` describes the seeds that passed.
 */
export async function runSeeds(
  options: RunSeedsOptions,
  runner: SeedRunner,
): Promise<{ readonly passed: readonly SeedResult[]; readonly seedRanges: string }> {
  const { firstSeed, firstFreshSeed, minutes, seeds } = options;
  const passed: SeedResult[] = [];
  const failed: number[] = [];
  const started = { fixed: 0, fresh: 0 };
  const secondsMax = (minutes ?? Infinity) * 60;
  const hasMore = (): boolean => {
    if (runner.signal.aborted || (failed.length > 0 && !options.keepGoing)) return false;
    return minutes === undefined ? started.fixed < seeds : runner.elapsedSeconds() < secondsMax;
  };
  const runJob = async (): Promise<void> => {
    while (hasMore()) {
      const isFixed = started.fixed < seeds && runner.elapsedSeconds() <= secondsMax / 2;
      const seed = isFixed ? firstSeed + started.fixed++ : firstFreshSeed + started.fresh++;
      const result = await runner.run({ ...options.overrides, seed });
      if (result.failure === undefined) passed.push(result);
      else {
        failed.push(seed);
        runner.onFailure(result);
      }
    }
  };
  await Promise.all(Array.from({ length: options.jobs }, runJob));
  const parts = [`${firstSeed}–${firstSeed + started.fixed - 1}`];
  if (started.fresh > 0) parts.push(`${firstFreshSeed}–${firstFreshSeed + started.fresh - 1}`);
  if (failed.length > 0) parts.push(`not ${failed.toSorted((a, b) => a - b).join(' ')}`);
  if (options.overrides.coverSnapshots === true) parts.push('cover-snapshots');
  if ((options.overrides.soakMsMax ?? 0) > 0) parts.push('long');
  return { passed, seedRanges: parts.join(', ') };
}
