/** The public argument and result types of `configChange()`. */
import type { Addresses, Member, Membership, ReplicaId, Slot } from '@rsl/core';

/** A replica to add to the group. */
export interface NewMember {
  readonly id: ReplicaId;
  readonly addresses: Addresses;
  /** Defaults to `voter`. An `observer` replicates and serves reads, but is in no quorum. */
  readonly role?: Member['role'];
}

/**
 * The difference between the current configuration and the next. The fields are applied in the
 * order below, so one change can remove an ID and add it again as a new member.
 */
export interface MembersEdit {
  readonly remove?: readonly ReplicaId[];
  readonly add?: readonly NewMember[];
  /** Observers that become voters. */
  readonly promote?: readonly ReplicaId[];
  /** Voters that become observers. */
  readonly demote?: readonly ReplicaId[];
  /** Members that get new addresses. */
  readonly move?: readonly Pick<NewMember, 'addresses' | 'id'>[];
  /** Members that lost their data or had it rolled back. Each rejoins as a new acceptor. */
  readonly renew?: readonly ReplicaId[];
  /** Replaces the opaque application string stored with the configuration. At most 8 KiB. */
  readonly cookie?: string;
}

/** Options for one call of `change`. */
export interface ChangeCallOptions {
  /**
   * Skips the wait for new members to catch up, and the check that a quorum can vote. It is risky:
   * the group decides nothing until enough new members have caught up, which may never happen.
   */
  readonly force?: boolean;
  /** The timeout of the whole call, including catch-up after the change. Default: 60,000. */
  readonly timeoutMs?: number;
  /** Called a few times per second with the members that the change is waiting for. */
  readonly onProgress?: (lagging: readonly LaggingMember[]) => void;
}

/** A member of the next configuration that a change is waiting for. */
export interface LaggingMember {
  readonly id: ReplicaId;
  /** How many decided slots the member lacks. Undefined if it has not reported to the leader. */
  readonly behindSlots: number | undefined;
  /** Why the member could not vote although it is up, such as "has a full log". */
  readonly problem?: string;
}

/** The result of a change that took effect. */
export interface ChangeResult {
  /** The new configuration. */
  readonly membership: Membership;
  /**
   * The members that still lack slots of earlier configurations; usually none. If the change
   * removes a member and these members are needed for a quorum, the call rejects instead.
   *
   * `change` waits for members to catch up, but not beyond its timeout. If the change removes no
   * member, `change` does not wait for existing members that are down.
   */
  readonly waitingFor: readonly ReplicaId[];
}

/** This replica's view of a member, or of a non-member that is replicating the group's log. */
export interface GroupMember {
  readonly id: ReplicaId;
  readonly role: Member['role'] | 'non-member';
  /** The random ID of the replica's on-disk data. It changes if the replica loses its data. */
  readonly store: string;
  readonly addresses: Readonly<Record<string, string>>;
  /** The replica has reported having every slot up to this one. 0 if it has not reported. */
  readonly through: Slot;
  /** Time since the last contact: 0 for the local replica, undefined if there was none. */
  readonly silentMs: number | undefined;
}

/** A point-in-time view of the group. Serializable as JSON. */
export interface GroupStatus {
  /** The configuration number, starting at 1. */
  readonly number: number;
  /** The first slot that this configuration decides. */
  readonly firstSlot: Slot;
  /** See `ReplicaStatus.initialSlot`. */
  readonly initialSlot: Slot;
  readonly members: readonly GroupMember[];
  readonly cookie: string | undefined;
  /** See `ChangeResult.waitingFor`. */
  readonly waitingFor: readonly ReplicaId[];
  /** The change in progress. On a follower, this field may be up to 4 s out of date. */
  readonly change:
    | { readonly members: readonly ReplicaId[]; readonly lagging: readonly LaggingMember[] }
    | undefined;
}
