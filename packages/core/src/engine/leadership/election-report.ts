/** Reports the members' election settings, and explains when they prevent an election. */
import type { MemberStatus } from '../../api/replica-status.ts';
import {
  canLead,
  type ElectionPolicy,
  type ElectionStatus,
  withholdsVotes,
} from '../../paxos/election/policy.ts';
import type { Membership, ReplicaId } from '../../paxos/membership.ts';
import { quorumSizeOf } from '../../paxos/quorum.ts';

/**
 * Returns this replica's election settings, for status reports. `leaderCookie` is
 * application-defined text, such as an address, that the replica sends to followers when it leads.
 */
export function electionStatusOf(
  policy: ElectionPolicy,
  self: { readonly id: ReplicaId; readonly leaderCookie: string | undefined },
  { members }: Membership,
): ElectionStatus {
  const { electionTimeoutMsMin, priority } = policy;
  const ids = members.map(({ id }) => id);
  return {
    priority,
    canLead: canLead(policy, self.id),
    withholdsVotesFrom: ids.filter((id) => withholdsVotes(policy, self.id, id)),
    electionTimeoutMsMin,
    leaderCookie: self.leaderCookie,
  };
}

/**
 * Returns an explanation if `canLead` settings or refusals to accept a leader prevent every
 * connected voter from being elected. Otherwise returns undefined.
 */
export function explainMissingLeader(
  members: readonly Pick<MemberStatus, 'connected' | 'election' | 'id' | 'role'>[],
): string | undefined {
  const voters = members.filter(({ role }) => role === 'voter');
  const connected = voters.filter((voter) => voter.connected);
  const quorumSize = quorumSizeOf(voters.length);
  if (connected.length < quorumSize) return undefined;
  const obstacles: string[] = [];
  for (const { election, id } of connected) {
    const withholders = connected.filter((v) => v.election?.withholdsVotesFrom.includes(id));
    const names = withholders.map((voter) => voter.id).join(', ');
    if (election?.canLead === false) obstacles.push(`replica ${id} is vetoed (canLead: false)`);
    else if (connected.length - withholders.length >= quorumSize) return undefined;
    else obstacles.push(`replica ${id} gets no votes from ${names} (withheld)`);
  }
  return `no connected voter can be elected: ${obstacles.join('; ')}`;
}
