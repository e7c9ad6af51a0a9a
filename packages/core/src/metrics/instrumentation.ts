/** Creates a replica's counters and metrics. */
import type { DiagnosticSource } from '../api/diagnostics.ts';
import type { Limits, SlowThresholds, Timings } from '../limits.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import { Counters } from './counters.ts';
import { Metrics } from './metrics.ts';
import { SlowWarnings } from './slow-warnings.ts';

export interface Instrumentation {
  readonly counters: Counters;
  readonly metrics: Metrics;
}

export function createInstrumentation(
  { slow, limits, timings }: { readonly slow: SlowThresholds; limits: Limits; timings: Timings },
  clock: Clock,
  logger: Logger,
  source?: DiagnosticSource,
): Instrumentation {
  const counters = new Counters();
  const warnings = new SlowWarnings(slow, clock, logger, counters);
  const { slotsInFlightMax } = limits;
  const metrics = new Metrics(clock, warnings, slotsInFlightMax, timings.tickMs, source);
  return { counters, metrics };
}
