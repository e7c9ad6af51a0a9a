/** Judges the health of the group, and explains the verdict to an operator. */
import type { ReplicaStatus } from '@rsl/core';
import type { GroupHealth, GroupOverview, MemberOverview } from '../overview.ts';

export function quorumOf(members: readonly MemberOverview[]): GroupOverview['quorum'] {
  const voters = members.filter(({ role }) => role === 'voter');
  // Exclude configured voters that report being unable to vote, as after the loss of their log.
  const reachable = voters.filter(
    (voter) => voter.isReachable && voter.report?.state !== 'non-voter',
  ).length;
  return { voters: voters.length, needed: Math.floor(voters.length / 2) + 1, reachable };
}

/** Returns the group's health. `readError` is set if a linearizable read has just failed. */
export function judgeHealth(
  status: ReplicaStatus,
  members: readonly MemberOverview[],
  readError: Error | undefined,
): GroupHealth {
  const { configuration, reason, self, state } = status;
  const { needed, reachable, voters } = quorumOf(members);
  const problems = members.flatMap((member) => describeProblems(member, members));
  const verdict = (kind: GroupHealth['kind'], summary: string): GroupHealth => ({
    kind,
    message: [summary, ...problems].join(' '),
  });
  if (state === 'stopped') {
    const cause = reason === undefined ? '' : `: ${reason.message}`;
    return { kind: 'unavailable', message: `Member ${self} has stopped${cause}.` };
  }
  const hasJoined = configuration !== 0;
  if (!hasJoined)
    return verdict('unavailable', `Replica ${self} is waiting to create or join the group.`);
  if (readError === undefined)
    return verdict(problems.length > 0 ? 'degraded' : 'healthy', 'The group has a quorum.');
  if (reachable < needed) {
    const count = `Member ${self} reaches ${reachable} of ${voters} voters and needs ${needed}`;
    return verdict('no-quorum', `${count}, so it cannot serve writes or linearizable reads.`);
  }
  const isBehind = members.some(({ catchUp, id }) => id === self && catchUp !== undefined);
  const cannotRead = `Member ${self} cannot serve linearizable reads`;
  if (isBehind) return verdict('unavailable', `${cannotRead} yet.`);
  // The error may end with a heading and a list of connections. Remove both, because `problems`
  // already describes the connections.
  const failure = readError.message.replace(/\. [^.]*:\n.*/s, '');
  return verdict('unavailable', `${cannotRead}: ${status.noLeaderReason ?? failure}.`);
}

function describeProblems(member: MemberOverview, all: readonly MemberOverview[]) {
  const { catchUp, id, isReachable, isStale, lastError, report, role } = member;
  if (!isReachable) return [`Member ${id} is unreachable${lastError ? `: ${lastError}` : ''}.`];
  if (isStale) return [`Member ${id} has stopped reporting; its main thread may be blocked.`];
  const problems = [...new Set(report?.alarms.map(({ kind }) => `has the alarm ${kind}`))];
  if (role === 'non-member') return problems.map((problem) => `Replica ${id} ${problem}.`);
  if (catchUp !== undefined) problems.push('is catching up');
  if (role === 'voter' && (report?.state === 'non-voter' || report?.state === 'waiting'))
    problems.push('is not voting');
  for (const other of all) {
    // Compare the IDs so that each pair is reported only once.
    const isDisconnected =
      other.id > id && lacksConnection(member, other) && lacksConnection(other, member);
    if (isDisconnected) problems.push(`is not connected to member ${other.id}`);
  }
  return problems.map((problem) => `Member ${id} ${problem}.`);
}

const lacksConnection = (from: MemberOverview, to: MemberOverview): boolean =>
  from.role !== 'non-member' && !from.isStale && from.report?.connectedTo.includes(to.id) === false;
