import { measureOnce } from '../run.ts';
import { computeStats } from '../summary.ts';
import type { Workload } from '../workload.ts';
import { type ComparisonStats, measureExternalProgram } from './external-program.ts';

export interface CompareOptions {
  readonly workload: Workload;
  readonly directory: string | undefined;
  /** The other program, with its arguments. */
  readonly program: readonly string[];
  readonly rounds: number;
}

export interface Comparison {
  readonly workload: Workload;
  readonly program: readonly string[];
  readonly rounds: readonly { readonly ours: ComparisonStats; readonly theirs: ComparisonStats }[];
  /** Ours against theirs in the same round, the one in the middle: above 1 ours is ahead. */
  readonly throughputRatio: number;
  /** The same for the latency in the middle: below 1 ours is ahead. */
  readonly p50Ratio: number;
  readonly errors: number;
}

/** One after the other, round by round: what the machine does otherwise meets both. */
export async function compare(settings: CompareOptions): Promise<Comparison> {
  const { directory, program, workload } = settings;
  const rounds: { ours: ComparisonStats; theirs: ComparisonStats }[] = [];
  let errors = 0;
  for (let i = 0; i < settings.rounds; i += 1) {
    const seen = await measureOnce(workload, directory);
    errors += seen.errors;
    const { commandsPerSecond, p50Us, p99Us } = computeStats(seen);
    const ours = { commandsPerSecond, p50Us, p99Us };
    rounds.push({ ours, theirs: await measureExternalProgram(program) });
  }
  const ratio = (of: keyof ComparisonStats): number =>
    inTheMiddle(rounds.map(({ ours, theirs }) => ours[of] / theirs[of]));
  const ratios = { throughputRatio: ratio('commandsPerSecond'), p50Ratio: ratio('p50Us') };
  return { workload, program, rounds, ...ratios, errors };
}

function inTheMiddle(numbers: readonly number[]): number {
  const sorted = numbers.toSorted((a, b) => a - b);
  const [low, high] = [(sorted.length - 1) >> 1, sorted.length >> 1].map((i) => sorted[i] ?? NaN);
  return Number((((low ?? NaN) + (high ?? NaN)) / 2).toFixed(3));
}
