/** The outcome of one operation of `rsl-bench breadth`, and its line in the output. */
import { formatNumber } from '../print.ts';

export interface Measured {
  readonly kind: 'measured';
  /** As in "scans: group by, 100,000 rows". */
  readonly title: string;
  /** Microseconds of CPU time, or bytes of heap. */
  readonly unit: 'us' | 'bytes';
  readonly rsl: number;
  /** The cost of the same work without RSL. */
  readonly floor: number;
  readonly ratio: number;
  /** The target, if the operation has one. */
  readonly ratioMax?: number | undefined;
}

interface Unmeasured {
  readonly kind: 'failed' | 'skipped';
  /** The title of an operation, or the name of a whole section. */
  readonly title: string;
  readonly reason: string;
}

export type Outcome = Measured | Unmeasured;

const formatLine = (cells: readonly string[], text: string): string =>
  `${cells.map((cell) => cell.padStart(10)).join('')}  ${text}`;

export const heading = formatLine(['RSL', 'floor', 'ratio'], 'operation');

export function formatOutcome(outcome: Outcome): string {
  if (outcome.kind !== 'measured')
    return formatLine(['', '', outcome.kind], `${outcome.title}: ${outcome.reason}`);
  const { floor, ratio, ratioMax = Infinity, rsl, title, unit } = outcome;
  const format = unit === 'us' ? formatTime : (bytes: number) => `${formatNumber(bytes)} B`;
  const note = ratio > ratioMax ? `; misses the target of ${ratioMax}` : '';
  return formatLine([format(rsl), format(floor), ratio.toFixed(1)], title + note);
}

function formatTime(us: number): string {
  if (us >= 999_500) return `${formatNumber(us / 1e6)} s`;
  return us >= 999.5 ? `${formatNumber(us / 1e3)} ms` : `${formatNumber(us)} µs`;
}
