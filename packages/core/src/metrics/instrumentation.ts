/** Creates a replica's counters and metrics. */
import type { Limits, SlowThresholds, Timings } from '../limits.ts';
import type { Clock } from '../ports/clock.ts';
import type { OpenContext } from '../ports/factory.ts';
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
  replica?: Pick<OpenContext, 'group' | 'self'>,
): Instrumentation {
  const counters = new Counters();
  const warnings = new SlowWarnings(slow, clock, logger, counters);
  const { slotsInFlightMax } = limits;
  const source = replica && { group: replica.group, replica: replica.self };
  const metrics = new Metrics(clock, warnings, slotsInFlightMax, timings.tickMs, source);
  return { counters, metrics };
}
