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

/** Fixed seeds first, then fresh ones while there is time. `which` names those that have held. */
export async function runSeeds(
  wanted: Wanted,
  runner: Runner,
): Promise<{ readonly held: readonly Outcome[]; readonly which: string }> {
  const { first, fresh, minutes, seeds } = wanted;
  const held: Outcome[] = [];
  const failed: number[] = [];
  let taken = 0;
  const hasMore = (): boolean => {
    if (runner.signal.aborted || (failed.length > 0 && !wanted.keepsGoing)) return false;
    return minutes === undefined ? taken < seeds : runner.seconds() < minutes * 60;
  };
  const lane = async (): Promise<void> => {
    while (hasMore()) {
      const i = taken++;
      const seed = i < seeds ? first + i : fresh + i - seeds;
      const outcome = await runner.run({ ...wanted.with, seed });
      if (outcome.failure === undefined) held.push(outcome);
      else {
        failed.push(seed);
        runner.failed(outcome);
      }
    }
  };
  await Promise.all(Array.from({ length: wanted.jobs }, lane));
  const words = [`${first}–${first + Math.min(taken, seeds) - 1}`];
  if (taken > seeds) words.push(`${fresh}–${fresh + taken - seeds - 1}`);
  if (failed.length > 0) words.push(`not ${failed.toSorted((a, b) => a - b).join(' ')}`);
  if ((wanted.with.dayMsMax ?? 0) > 0) words.push('long');
  return { held, which: words.join(', ') };
}
