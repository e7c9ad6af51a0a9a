/** Measures the overhead of tracing by alternating short traced and untraced samples. */
import { mean, roundTo } from '../math.ts';

/**
 * The duration of one sample. It should be longer than a command's latency, but shorter than a
 * typical fluctuation in machine speed.
 */
export const throughputSampleMs = 250;

export interface TracingOverhead {
  readonly pairs: number; // Each pair is one traced and one untraced sample.
  /** The throughput lost while tracing. Negative if the traced samples were faster. */
  readonly percent: number;
  /** The margin of error of `percent`: twice its standard error. */
  readonly marginPercent: number;
}

/**
 * Measures how much throughput tracing costs. `sample` returns commands per second. The order of
 * the traced and untraced samples alternates, to cancel out drift in machine speed.
 */
export async function measureOverhead(
  pairs: number,
  sample: (isTraced: boolean) => Promise<number>,
): Promise<TracingOverhead> {
  const untraced: number[] = [];
  const losses: number[] = [];
  for (let i = 0; i < pairs; i += 1) {
    const isFirstTraced = i % 2 === 1;
    const [first, second] = [await sample(isFirstTraced), await sample(!isFirstTraced)];
    untraced.push(isFirstTraced ? second : first);
    losses.push(isFirstTraced ? second - first : first - second);
  }
  if (mean(untraced) === 0) {
    throw new Error(
      `no command completed in ${pairs} untraced samples of ${throughputSampleMs} ms; ` +
        'use a workload with lower latency, or repeat on an idle machine',
    );
  }
  const meanLoss = mean(losses);
  const standardError = Math.sqrt(mean(losses.map((loss) => (loss - meanLoss) ** 2)) / (pairs - 1));
  const percentOf = (value: number): number => roundTo((100 * value) / mean(untraced), 1);
  return { pairs, percent: percentOf(meanLoss), marginPercent: percentOf(2 * standardError) };
}
