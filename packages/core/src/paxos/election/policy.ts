/** The election settings of one replica, which its owner can change while the replica runs. */
import type { ReplicaId } from '../membership.ts';

/** Priorities range from `-priorityMax` to `priorityMax`. */
export const priorityMax = 1_000;

/** What the owner of a replica has decided about who may lead. */
export interface ElectionPolicy {
  /** A leader hands over to a healthy voter whose priority is higher than its own. */
  readonly priority: number;
  /** If false, this replica never campaigns, and hands over if it leads. It still votes. */
  readonly canLead: boolean;
  /**
   * The members that get no pre-vote, promise, vote, heartbeat reply or lease from this replica.
   * `all` stands for every other member.
   */
  readonly withholdsVotesFrom: readonly ReplicaId[] | 'all';
  /** Replaces the timing of the same name. */
  readonly electionTimeoutMsMin: number;
}

/** What a follower reports to the leader about its fitness to be the next leader. */
export interface Eligibility {
  readonly priority: number;
  readonly canLead: boolean;
  /** The follower's log is slow to complete an append, which delays its votes under any leader. */
  readonly isLogStalled: boolean;
}

export const defaultEligibility: Eligibility = { priority: 0, canLead: true, isLogStalled: false };

type Refusals = Pick<ElectionPolicy, 'canLead' | 'withholdsVotesFrom'>;

export function withholdsVotes(policy: Refusals, self: ReplicaId, from: ReplicaId): boolean {
  const { withholdsVotesFrom } = policy;
  return withholdsVotesFrom === 'all' ? from !== self : withholdsVotesFrom.includes(from);
}

/** A candidate needs its own vote, so withholding that vote is a veto too. */
export const canLead = (policy: Refusals, self: ReplicaId): boolean =>
  policy.canLead && !withholdsVotes(policy, self, self);

/** The election settings that are in effect on one replica. */
export interface ElectionStatus {
  readonly priority: number;
  /** False while the replica is vetoed, or withholds its vote from itself. */
  readonly canLead: boolean;
  readonly withholdsVotesFrom: readonly ReplicaId[];
  readonly electionTimeoutMsMin: number;
  /** The cookie that the replica shows when it leads. */
  readonly leaderCookie: string | undefined;
}
