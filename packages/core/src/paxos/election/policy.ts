/** The election settings of one replica, which the application can change at run time. */
import type { ReplicaId } from '../membership.ts';

/** Priorities range from `-priorityMax` to `priorityMax`. */
export const priorityMax = 1_000;

/** The settings that control whether a replica may lead, and which leaders it supports. */
export interface ElectionPolicy {
  /** A leader hands over to a healthy voter whose priority is higher than its own. */
  readonly priority: number;
  /** If false, this replica never campaigns, and hands over if it leads. It still votes. */
  readonly canLead: boolean;
  /**
   * The members that get no pre-vote, promise, vote, heartbeat reply or lease from this replica.
   * `all` means every member except this replica.
   */
  readonly withholdsVotesFrom: readonly ReplicaId[] | 'all';
  /** Overrides `timings.electionTimeoutMsMin`. */
  readonly electionTimeoutMsMin: number;
}

/** What a follower reports to the leader about its fitness to be the next leader. */
export interface Eligibility {
  readonly priority: number;
  readonly canLead: boolean;
  /** True if the follower's log is slow to append. */
  readonly isLogStalled: boolean;
}

export const defaultEligibility: Eligibility = { priority: 0, canLead: true, isLogStalled: false };

type PolicyRestrictions = Pick<ElectionPolicy, 'canLead' | 'withholdsVotesFrom'>;

export function withholdsVotes(
  policy: PolicyRestrictions,
  self: ReplicaId,
  from: ReplicaId,
): boolean {
  const { withholdsVotesFrom } = policy;
  return withholdsVotesFrom === 'all' ? from !== self : withholdsVotesFrom.includes(from);
}

/** True if `policy` lets the replica lead and vote for itself. A candidate needs its own vote. */
export const canLead = (policy: PolicyRestrictions, self: ReplicaId): boolean =>
  policy.canLead && !withholdsVotes(policy, self, self);

/** The election settings that are in effect on one replica. */
export interface ElectionStatus {
  readonly priority: number;
  /** False if the policy's `canLead` is false, or the replica refuses itself as leader. */
  readonly canLead: boolean;
  readonly withholdsVotesFrom: readonly ReplicaId[];
  readonly electionTimeoutMsMin: number;
  /** The application-defined text that the replica sends to its followers when it leads. */
  readonly leaderCookie: string | undefined;
}
