/** The options and methods of a replica that control who leads; see docs/guide/leadership.md. */
import type { ReplicaId } from '../paxos/membership.ts';

/** A member that leads or could lead. `cookie` is the text from its `leaderCookie` option. */
export interface LeaderCandidate {
  readonly id: ReplicaId;
  readonly cookie: string | undefined;
}

/**
 * The options that control who leads. The `canLead` and `acceptLeader` hooks run once per heartbeat
 * interval, on the thread that started the replica, and may be asynchronous. The replica never
 * waits for a hook. If a hook is slow, throws or rejects, its previous answer remains in effect.
 */
export interface ElectionOptions {
  /**
   * This replica's priority as leader, from −1,000 to 1,000; defaults to 0. An election can be won
   * with any priority. The leader then hands over to a voter with a higher priority once that voter
   * has been healthy and caught up for three vote timeouts. The wait is longer if that voter
   * recently lost the leadership.
   */
  readonly priority?: number;
  /**
   * Whether this replica may lead, as a boolean or a hook. Defaults to true. While the answer is
   * false, the replica is *vetoed*: it votes but never campaigns, and it hands over if it is the
   * leader. With a hook, the replica is vetoed until the hook first answers.
   */
  readonly canLead?: boolean | (() => boolean | Promise<boolean>);
  /**
   * Called for each voter, including this replica. While the hook returns false for a voter, this
   * replica refuses to accept that voter as leader, as with `withholdVotes`.
   */
  readonly acceptLeader?: (candidate: LeaderCandidate) => boolean | Promise<boolean>;
}

/**
 * Changes the election settings of this replica only, until it restarts. Each method resolves once
 * the change is in effect. The possible errors are RSL_INVALID_OPTION and RSL_CLOSED.
 */
export interface ElectionControls {
  /** Replaces the `priority` option. */
  setPriority(priority: number): Promise<void>;
  /**
   * Allows this replica to lead, or vetoes it. If there is a `canLead` hook, the replica may lead
   * only while the hook also returns true. A vetoed leader hands over, or steps down after two
   * vote timeouts if no other voter takes over.
   */
  setCanLead(canLead: boolean): Promise<void>;
  /**
   * Withholds this replica's votes from the given members, or from all other members. The list
   * replaces the previous one, so `[]` restores the votes. Members that `acceptLeader` refuses get
   * no votes even if they are not listed. A replica that lists itself is vetoed.
   *
   * A leader that is left without a quorum steps down, and cannot be elected while the votes are
   * withheld. A leader that still has a quorum keeps leading.
   */
  withholdVotes(from: readonly ReplicaId[] | 'all'): Promise<void>;
  /**
   * Replaces `timings.electionTimeoutMsMin`. It must be at least three times `heartbeatMs`, longer
   * than `lease.durationMs`, and at most `quiesceAfterMs` if that is set. Members may have
   * different values. Leases that were already granted are honored until they expire.
   */
  setElectionTimeout(timeoutMs: number): Promise<void>;
}
