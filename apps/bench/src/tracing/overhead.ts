/** What looking costs: one group, in short turns with and without. */

/** Shorter than most of what else a machine does, longer than any command takes. */
export const throughputSampleMs = 250;

export interface TracingOverhead {
  readonly pairs: number;
  /** So many fewer commands are done while it is looked at; below 0: more. */
  readonly percent: number;
  /** Twice the standard error of that: chance alone gives so much either way. */
  readonly marginPercent: number;
}

/** `turn` gives commands a second. In the order A B B A: a machine that gets faster helps none. */
export async function measureOverhead(
  pairs: number,
  turn: (isTraced: boolean) => Promise<number>,
): Promise<TracingOverhead> {
  const without: number[] = [];
  const lost: number[] = [];
  for (let i = 0; i < pairs; i += 1) {
    const isFirstWatched = i % 2 === 1;
    const [first, second] = [await turn(isFirstWatched), await turn(!isFirstWatched)];
    without.push(isFirstWatched ? second : first);
    lost.push(isFirstWatched ? second - first : first - second);
  }
  const meanLost = mean(lost);
  const error = Math.sqrt(mean(lost.map((each) => (each - meanLost) ** 2)) / (pairs - 1));
  const percentOf = (of: number): number => Number(((100 * of) / mean(without)).toFixed(1));
  return { pairs, percent: percentOf(meanLost), marginPercent: percentOf(2 * error) };
}

const mean = (of: readonly number[]): number => of.reduce((sum, one) => sum + one, 0) / of.length;
