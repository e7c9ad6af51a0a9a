import type { Arguments } from './arguments.ts';
import type { Case, Outcome } from './seed.ts';

export type Wanted = Pick<
  Arguments,
  'first' | 'fresh' | 'jobs' | 'keepsGoing' | 'minutes' | 'seeds' | 'with'
>;

export interface Runner {
  readonly run: (one: Case) => Promise<Outcome>;
  /** As soon as it is known: a run may take hours. */
  readonly failed: (outcome: Outcome) => void;
  /** Since the run began. */
  readonly seconds: () => number;
  /** No further seed begins. */
  readonly signal: AbortSignal;
}

/**
 * Fixed seeds first, then fresh ones while there is time: at least half of it, however slow the
 * machine is. `which` names those that have held.
 */
export async function runSeeds(
  wanted: Wanted,
  runner: Runner,
): Promise<{ readonly held: readonly Outcome[]; readonly which: string }> {
  const { first, fresh, minutes, seeds } = wanted;
  const held: Outcome[] = [];
  const failed: number[] = [];
  const taken = { fixed: 0, fresh: 0 };
  const secondsMax = (minutes ?? Infinity) * 60;
  const hasMore = (): boolean => {
    if (runner.signal.aborted || (failed.length > 0 && !wanted.keepsGoing)) return false;
    return minutes === undefined ? taken.fixed < seeds : runner.seconds() < secondsMax;
  };
  const lane = async (): Promise<void> => {
    while (hasMore()) {
      const isFixed = taken.fixed < seeds && runner.seconds() <= secondsMax / 2;
      const seed = isFixed ? first + taken.fixed++ : fresh + taken.fresh++;
      const outcome = await runner.run({ ...wanted.with, seed });
      if (outcome.failure === undefined) held.push(outcome);
      else {
        failed.push(seed);
        runner.failed(outcome);
      }
    }
  };
  await Promise.all(Array.from({ length: wanted.jobs }, lane));
  const words = [`${first}–${first + taken.fixed - 1}`];
  if (taken.fresh > 0) words.push(`${fresh}–${fresh + taken.fresh - 1}`);
  if (failed.length > 0) words.push(`not ${failed.toSorted((a, b) => a - b).join(' ')}`);
  if (wanted.with.crossing === true) words.push('crossing');
  if ((wanted.with.dayMsMax ?? 0) > 0) words.push('long');
  return { held, which: words.join(', ') };
}
