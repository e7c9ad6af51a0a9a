/** A replica's verdict on whether its group can decide commands, and what more it can survive. */
import type { ReplicaId } from '../paxos/membership.ts';
import type { Alarm } from '../ports/alarm.ts';

/**
 * The health of a group, as far as one replica has evidence of it. A member about which nothing
 * recent is known does not count. See docs/guide/monitoring.md.
 */
export interface GroupHealth {
  /**
   * - `healthy`: there is a leader, and no member has a problem or an alarm.
   * - `degraded`: a leader and a quorum are voting, but a member has a problem or an alarm.
   * - `unavailable`: there is no evidence that the group can decide commands.
   */
  readonly kind: 'healthy' | 'degraded' | 'unavailable';
  /** How many more voters may fail, whichever they are. 0 if the group is `unavailable`. */
  readonly failuresTolerated: number;
  /** Full sentences for an operator, including each member's `problem` and `alarms`. */
  readonly message: string;
  /** The members of the configuration. Empty if this replica has none, or has stopped. */
  readonly members: readonly MemberHealth[];
}

/** One member's part in the `GroupHealth`. */
export interface MemberHealth {
  readonly id: ReplicaId;
  /**
   * True if the member counts toward the quorum: it may vote, has recently made a write durable,
   * exchanges full-size packets with the leader, and keeps up with the leader's proposals.
   */
  readonly isVoting: boolean;
  /** True if the other voters can elect a leader and decide commands without this member. */
  readonly canStop: boolean;
  /** Completes a sentence that starts with "Member 2". Undefined if there is no problem. */
  readonly problem: string | undefined;
  /** The kinds of the member's active alarms. They affect neither `isVoting` nor `canStop`. */
  readonly alarms: readonly Alarm['kind'][];
}

/** The answer of `Replica.canStop`. */
export interface StopVerdict {
  readonly canStop: boolean;
  /** Full sentences that give the reason. */
  readonly message: string;
  /** Present if the stop would trigger a migration. It does not affect `canStop`. */
  readonly migration?: PendingMigration;
}

/** A deploy that changes the data as soon as the last voter without its release stops. */
export interface PendingMigration {
  readonly release: string;
  /** The number of the release's last migration. */
  readonly version: number;
  /** The voters that have started with the release. */
  readonly members: readonly ReplicaId[];
}

/** The timeouts in effect on a replica, and the delays that they follow, in milliseconds. */
export interface TimeoutStatus {
  /** Without contact for this long, a follower may campaign. At least `electionTimeoutMsMin`. */
  readonly electionMs: number;
  /** The time allowed for a round of promises or votes. At least `electionMs`. */
  readonly voteMs: number;
  /** The round trip to the voters that a quorum needs if the nearest one fails. */
  readonly roundTripMs: number;
  /** This replica's usual time to a durable write, or a pending write's age if that is more. */
  readonly writeMs: number;
}

/** The health of a group about which the replica knows nothing but what `message` says. */
export const unavailableHealth = (message: string): GroupHealth => ({
  kind: 'unavailable',
  failuresTolerated: 0,
  message,
  members: [],
});

export const stoppedHealth = (self: ReplicaId, failure: Error | undefined): GroupHealth =>
  unavailableHealth(`Member ${self} has stopped${failure ? `: ${failure.message}` : ''}.`);

/** Answers whether member `id` can be stopped, given the group's health. */
export function stopVerdictOf(
  health: GroupHealth,
  id: ReplicaId,
  migration: PendingMigration | undefined,
): StopVerdict {
  const member = health.members.find((other) => other.id === id);
  // The ID may be mistyped, or belong to a removed member that still has the only copy of the data.
  if (member === undefined && health.members.length > 0) {
    const ids = health.members.map((other) => other.id).join(', ');
    const advice = 'a removed member stops by itself once it is no longer needed';
    return {
      canStop: false,
      message: `Replica ${id} is not one of the members ${ids}; ${advice}.`,
    };
  }
  const canStop = member?.canStop === true;
  const answer = canStop
    ? `Member ${id} can be stopped.`
    : `Member ${id} must not be stopped: the others are not known to work without it.`;
  if (migration === undefined) return { canStop, message: `${answer} ${health.message}` };
  const { members, release, version } = migration;
  const warning =
    `Stopping it switches the group to release ${release} and runs migration ${version}, which ` +
    'deploying the previous code does not undo. To abort the deploy instead, keep member ' +
    `${id} running, and restart members ${members.join(', ')} in turn with the previous code.`;
  return { canStop, message: `${answer} ${warning} ${health.message}`, migration };
}

/** The releases of the state machine's code that matter to a replica, by their hashes. */
export interface ReleaseStatus {
  /** The one that this replica was started with. */
  readonly own: string;
  /** The one that executes the slots. Undefined until the group's first slot. */
  readonly active: string | undefined;
  /** The one whose switch was undone; see the alarm `release-failed`. */
  readonly failed: string | undefined;
  /** The one that this replica needs, and has no copy of; see the alarm `release-missing`. */
  readonly missing: string | undefined;
  /** The one that is being deployed, and the voters that have yet to start with it. */
  readonly next: string | undefined;
  readonly waitsFor: readonly ReplicaId[];
}
