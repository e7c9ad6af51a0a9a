/** The options and methods of a replica that control who leads; see docs/guide/leadership.md. */
import type { ReplicaId } from './paxos/membership.ts';

/** A member that leads or could lead, with its `leaderCookie`. */
export interface LeaderCandidate {
  readonly id: ReplicaId;
  readonly cookie: string | undefined;
}

/**
 * The options that control who leads. Both hooks run on the calling thread, once per heartbeat
 * interval, and may be asynchronous. The replica never waits for a hook: while one is slow, throws
 * or rejects, its last answer stands.
 */
export interface ElectionOptions {
  /**
   * From −1,000 to 1,000; defaults to 0. The leader hands over to a voter with a higher priority
   * once that voter has been healthy and caught up for three election timeouts, or longer if it has
   * lost the leadership recently. Priorities do not affect who wins an election.
   */
  readonly priority?: number;
  /**
   * While this is or returns false, the replica is vetoed: it votes, but never campaigns, and hands
   * over if it leads. A hook vetoes until its first answer. Defaults to true.
   */
  readonly canLead?: boolean | (() => boolean | Promise<boolean>);
  /**
   * Called for each voter, this replica included. While it returns false for one, this replica
   * withholds its votes from that member, as with `withholdVotes`.
   */
  readonly acceptLeader?: (candidate: LeaderCandidate) => boolean | Promise<boolean>;
}

/**
 * Changes the election settings of this replica only, until it restarts. Each method resolves once
 * the change is in effect, and rejects with RSL_INVALID_OPTION or RSL_CLOSED.
 */
export interface ElectionControls {
  /** Replaces the `priority` option. */
  setPriority(priority: number): Promise<void>;
  /**
   * Sets or lifts a veto. A `canLead` hook must agree too. A vetoed leader hands over, or steps
   * down after two election timeouts if no other voter takes over.
   */
  setCanLead(canLead: boolean): Promise<void>;
  /**
   * Withholds this replica's votes from the given members, or from all others, in addition to those
   * that `acceptLeader` refuses. Replaces the previous list, so `[]` restores the votes. A leader
   * that is left without a quorum steps down and cannot be elected again. One that still has a
   * quorum keeps leading. Listing this replica itself vetoes it.
   */
  withholdVotes(from: readonly ReplicaId[] | 'all'): Promise<void>;
  /**
   * Replaces `timings.electionTimeoutMsMin`. It must be at least three times `heartbeatMs`, longer
   * than `lease.durationMs`, and at most `quiesceAfterMs` if that is set. Members may have
   * different values. Leases that were already granted are honored until they expire.
   */
  setElectionTimeout(timeoutMs: number): Promise<void>;
}
