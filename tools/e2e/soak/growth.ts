/** Decides whether a series of measurements has levelled off, and whether a count kept rising. */

/** The 10th and 90th percentiles of some measurements, which ignore rare spikes and dips. */
export interface Band {
  readonly floor: number;
  readonly peak: number;
}

export interface Growth {
  /** The second quarter of the series. The first quarter is for caches to fill. */
  readonly early: Band;
  /** The last quarter. */
  readonly late: Band;
  readonly isGrowing: boolean;
}

/** With fewer measurements in a quarter, the percentiles would be the extremes. */
export const valuesMin = 40;

/**
 * A leak raises both the floor and the peak, whereas a cache that is emptied now and then, or a
 * burst of work, moves only one of them. So a series grows if both rose by more than `tolerance`.
 * It also grows if the peak alone more than doubled, as when a cleanup runs ever more rarely.
 */
export function measureGrowth(values: readonly number[], tolerance: number): Growth {
  if (values.length < valuesMin)
    throw new Error(`Expected at least ${valuesMin} measurements, got ${values.length}.`);
  const quarter = Math.floor(values.length / 4);
  const early = bandOf(values.slice(quarter, 2 * quarter));
  const late = bandOf(values.slice(-quarter));
  const rise = Math.min(late.floor - early.floor, late.peak - early.peak);
  return { early, late, isGrowing: rise > tolerance || late.peak > 2 * early.peak + tolerance };
}

function bandOf(values: readonly number[]): Band {
  const sorted = [...values].sort((a, b) => a - b);
  const ignored = Math.floor(sorted.length / 10);
  return { floor: sorted[ignored] as number, peak: sorted.at(-1 - ignored) as number };
}

/**
 * Splits the readings of a counter into `parts`, and returns whether the counter kept rising: in
 * each part, by at least a tenth as much as in the average part.
 */
export function keptRising(counts: readonly number[], parts: number): boolean {
  const at = (part: number): number =>
    counts[Math.round((part * (counts.length - 1)) / parts)] ?? 0;
  const riseMin = Math.max(1, (at(parts) - at(0)) / parts / 10);
  return Array.from({ length: parts }, (_, i) => at(i + 1) - at(i)).every((n) => n >= riseMin);
}
