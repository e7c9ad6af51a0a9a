/**
 * Matches the results of watches with the writes that caused them. Each write increments a counter,
 * and is *delivered* to a watch of that counter by the first result with its value or a later one.
 */
import { LatencyHistogram } from '../../load/latency-histogram.ts';

/** What one watch has yielded. All times are on the clock that the processes share. */
export interface Receipts {
  readonly counter: number;
  readonly values: number[];
  readonly timesMs: number[];
}

export interface Schedule {
  /** For each counter, when each of its writes was due. The first write produces the value 1. */
  readonly dueMsByCounter: readonly (readonly number[])[];
  /** Writes that were due before this time belong to the warm-up. */
  readonly measureFromMs: number;
}

/** A write that was never delivered enters the latencies with its age at `endMs`. */
export function summarizeDeliveries(
  watches: readonly Receipts[],
  { dueMsByCounter, measureFromMs }: Schedule,
  endMs: number,
) {
  const latencies = new LatencyHistogram();
  const counts = { deliveries: 0, skipped: 0, undelivered: 0 };
  for (const { counter, timesMs, values } of watches) {
    let next = 0;
    for (const [i, dueMs] of (dueMsByCounter[counter] ?? []).entries()) {
      while ((values[next] ?? Infinity) <= i) next += 1;
      const value = values[next];
      if (value === undefined) counts.undelivered += 1;
      if (dueMs < measureFromMs) continue;
      counts.deliveries += 1;
      if (value !== undefined && value > i + 1) counts.skipped += 1;
      latencies.record((timesMs[next] ?? endMs) - dueMs);
    }
  }
  const toMs = (us: number): number => Math.round(us / 100) / 10;
  return {
    ...counts,
    p50Ms: toMs(latencies.percentileUs(50)),
    p99Ms: toMs(latencies.percentileUs(99)),
    maxMs: toMs(latencies.maxUs),
  };
}
