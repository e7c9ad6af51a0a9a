/**
 * Adds to the replica's verdict on its group what only the admin handler knows: the members'
 * alarms, their blocked threads, and the outcome of a read. These can only make the verdict worse.
 */
import type { GroupHealth, ReplicaStatus } from '@rsl/core';
import type { AdminTarget } from '../api.ts';
import type { GroupOverview, MemberOverview } from '../overview.ts';

type Replica = AdminTarget['replica'];

/** Covers the status replies that bring the evidence about a new leader. */
const evidenceDelayMs = 1_500;
const failoverMsMax = 20_000;

/** How long a failover may take to complete and to show in the verdict. 2.4 s by default. */
export const failoverMsOf = ({ timeouts }: ReplicaStatus): number =>
  Math.min(failoverMsMax, evidenceDelayMs + 3 * timeouts.voteMs);

/** Tries a linearizable read. Resolves with its error, or with undefined if it succeeded. */
export const tryRead = (replica: Replica): Promise<Error | undefined> =>
  replica.barrier('linearizable', { timeoutMs: failoverMsOf(replica.status()) }).then(
    () => undefined,
    (error: Error) => error,
  );

/** Judges from new evidence. The check fails only if the replica stops, which its status shows. */
export const checkHealth = (replica: Replica): Promise<GroupHealth> =>
  replica.checkHealth().catch(() => replica.status().health);

/** Judges from the evidence at hand, unless the group is quiescent and so has gathered none. */
export async function recentHealth(replica: Replica): Promise<GroupHealth> {
  const { health, isQuiescent } = replica.status();
  return isQuiescent ? checkHealth(replica) : health;
}

/** Returns `health`, or something worse. `readError` is set if a read has just failed. */
export function worsenHealth(
  { health, noLeaderReason, reason, self, state }: ReplicaStatus,
  members: readonly MemberOverview[],
  readError?: Error,
): GroupOverview['health'] {
  const { failuresTolerated, kind } = health;
  const problems = members.flatMap(describeProblems);
  const message = [health.message, ...problems].join(' ');
  const unavailable = (text: string) =>
    ({ kind: 'unavailable', failuresTolerated: 0, message: text }) as const;
  if (state === 'stopped')
    return unavailable(`Member ${self} has stopped${reason ? `: ${reason.message}` : ''}.`);
  if (kind === 'unavailable')
    return unavailable(noLeaderReason ? `${message} Nobody leads: ${noLeaderReason}.` : message);
  if (readError === undefined)
    return { kind: problems.length > 0 ? 'degraded' : kind, failuresTolerated, message };
  // The error may end with a heading and a list of connections. Remove both, because `message`
  // already describes the connections.
  const failure = readError.message.replace(/\. [^.]*:\n.*/s, '');
  return unavailable(`Member ${self} cannot serve linearizable reads: ${failure}. ${message}`);
}

function describeProblems(member: MemberOverview): string[] {
  const { catchUp, id, isStale, problem, report, role } = member;
  const subject = `${role === 'non-member' ? 'Replica' : 'Member'} ${id}`;
  if (!member.isReachable) return [];
  if (isStale)
    return problem ? [] : [`${subject} has stopped reporting; its main thread may be blocked.`];
  const problems = [...new Set(report?.alarms.map(({ kind }) => `has the alarm ${kind}`))];
  // The replica's verdict covers only the lag of voters.
  if (role === 'observer' && catchUp !== undefined) problems.push('is catching up');
  return problems.map((phrase) => `${subject} ${phrase}.`);
}
