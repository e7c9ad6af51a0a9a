/** Validates the election settings, at startup and at run time. Throws InvalidOptionError. */
import type { LeaseOptions } from '../api/replica-options.ts';
import type { ElectionOptions } from '../api/election-api.ts';
import { InvalidOptionError } from '../errors/errors.ts';
import { highestLimits, type Timings } from '../limits.ts';
import { type ElectionPolicy, priorityMax } from '../paxos/election/policy.ts';
import { checkInteger } from './check-integer.ts';

const timeoutMsMax = 2 ** 31;

/** Returns the initial policy. A `canLead` function is treated as false until its first result. */
export function resolveElectionPolicy(options: ElectionOptions, timings: Timings): ElectionPolicy {
  const { acceptLeader, canLead = true, priority = 0 } = options;
  if (typeof canLead !== 'function' && typeof canLead !== 'boolean')
    throw new InvalidOptionError(
      'canLead',
      `expected a boolean or a function, got ${typeof canLead}`,
    );
  if (acceptLeader !== undefined && typeof acceptLeader !== 'function')
    throw new InvalidOptionError('acceptLeader', `expected a function, got ${typeof acceptLeader}`);
  return {
    priority: checkPriority(priority),
    canLead: canLead === true,
    withholdsVotesFrom: [],
    electionTimeoutMsMin: timings.electionTimeoutMsMin,
  };
}

export const checkPriority = (priority: number): number =>
  checkInteger('priority', priority, -priorityMax, priorityMax);

/** Validates the argument of `withholdVotes`. Copies a list, in case the caller modifies it. */
export function checkWithholdVotesFrom(from: unknown): ElectionPolicy['withholdsVotesFrom'] {
  if (from === 'all') return from;
  const { membersMax } = highestLimits;
  const isList = Array.isArray(from) && from.length <= membersMax;
  if (isList) return Array.from(from, (id) => checkInteger('from', id, 1, 65_535));
  const reason = `expected 'all' or an array of at most ${membersMax} replica IDs (1 to 65535)`;
  throw new InvalidOptionError('from', reason);
}

export function checkElectionTimeout(
  timeoutMs: number,
  { heartbeatMs, quiesceAfterMs }: Timings,
  lease: LeaseOptions | undefined,
): void {
  const fail = (requirement: string): never => {
    throw new InvalidOptionError('timeoutMs', `must be ${requirement}, got ${String(timeoutMs)}`);
  };
  checkInteger('timeoutMs', timeoutMs, 1, timeoutMsMax);
  if (timeoutMs < 3 * heartbeatMs)
    fail(`at least three heartbeat intervals (${3 * heartbeatMs} ms)`);
  if (lease !== undefined && timeoutMs <= lease.durationMs)
    fail(`longer than lease.durationMs (${lease.durationMs} ms)`);
  if (quiesceAfterMs !== 0 && timeoutMs > quiesceAfterMs)
    fail(`at most timings.quiesceAfterMs (${quiesceAfterMs} ms)`);
}
