/** Builds the context that a factory needs, for callers that have no replica. */
import type { PrimaryLimits } from '../limits.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { OpenContext } from '../ports/factory.ts';
import type { Logger } from '../ports/logger.ts';
import { resolveLogger } from '../system/stderr-logger.ts';
import { systemClock } from '../system/system-clock.ts';
import { systemRandom } from '../system/system-random.ts';
import { resolveLimits } from './options.ts';

/**
 * Returns a context in which a test or a tool can open a store or a transport without a replica.
 * It has the system's clock and random source. `limits` and `logger` default as in `startReplica`.
 */
export function createOpenContext(options: {
  readonly group: string;
  readonly self: ReplicaId;
  readonly limits?: Partial<PrimaryLimits> | undefined;
  readonly logger?: Logger | undefined;
}): OpenContext {
  const { group, self } = options;
  const limits = resolveLimits(options.limits);
  const logger = resolveLogger(options.logger, group, self);
  return { group, self, limits, logger, clock: systemClock, random: systemRandom };
}
