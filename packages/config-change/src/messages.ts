/**
 * Reconfiguration messages, all plain objects. Some travel between replicas. Others pass within a
 * replica, between `ChangeService` and the protocol, which may run on a worker thread.
 */
import type { Ballot, Membership, ReplicaId, Slot, StoreId } from '@rsl/core';
import type { LaggingMember, MembersEdit } from './api.ts';

/** Identifies a call of the `change` API within one replica. */
export type ChangeRequestId = number;

/** The sender is in configuration `number` and has every slot up to `availableThrough`. */
export interface ReplicaPosition {
  readonly number: number;
  readonly store: StoreId; // The random ID of the sender's durable store.
  readonly availableThrough: Slot;
}

/** The leader's reply to a `change`. The requesting replica passes it to its `ChangeService`. */
type ChangeReply = { readonly requestId: ChangeRequestId } & (
  | { readonly kind: 'progress'; readonly lagging: readonly LaggingMember[] }
  /** `rule` names the rule that the change violates. */
  | { readonly kind: 'refused'; readonly rule: string; readonly reason: string }
);

/** A request for a change. It is resent to the leader until the configuration changes. */
export interface ChangeMessage {
  readonly kind: 'change';
  readonly requestId: ChangeRequestId;
  /** The requested configuration. Its number is the current configuration's number plus one. */
  readonly target: Membership;
  readonly isForced: boolean; // If true, the leader does not wait for new members to catch up.
}

/** A message between replicas. */
export type ConfigMessage =
  /**
   * Reports the sender's position, once that position is on disk. A receiver in a later
   * configuration replies with `announce`. A receiver in an earlier one replies with `status`.
   */
  | ({ readonly kind: 'status' } & ReplicaPosition)
  /**
   * Announces a configuration, which was decided in the slot before `membership.firstSlot`. The
   * reply is `status`.
   */
  | { readonly kind: 'announce'; readonly membership: Membership }
  /**
   * Asks which slots are decided. Replicas that are joining or were removed send it, because they
   * get no heartbeats. Members reply with `leader-info`, and the leader sends `leader-info` again
   * whenever more slots are decided.
   */
  | ({ readonly kind: 'poll' } & ReplicaPosition)
  /**
   * The sender can serve slots up to `availableThrough`. `ballot` is the leader's ballot. If no
   * leader is known, `ballot.proposer` is 0.
   */
  | { readonly kind: 'leader-info'; readonly ballot: Ballot; readonly availableThrough: Slot }
  /**
   * Tells a removed member that its log is no longer needed: all members of configuration `number`
   * have the slots of earlier configurations.
   */
  | { readonly kind: 'handed-over'; readonly number: number }
  | ChangeMessage
  | ChangeReply
  /**
   * Broadcast by the leader once per second during a change. The receiver lets the new replicas in
   * `target` read its log. If `target` is the current configuration, the change was abandoned.
   */
  | ({ readonly kind: 'change-status' } & ActiveChange);

/** The change that the leader is working on. */
export interface ActiveChange {
  readonly target: Membership;
  readonly lagging: readonly LaggingMember[];
}

/** One replica's point-in-time view of the group. */
export interface GroupView {
  readonly membership: Membership;
  readonly peers: readonly PeerStatus[]; // Includes non-members that send `poll`.
  /** The members that have yet to confirm that they have all slots of earlier configurations. */
  readonly waitingFor: readonly ReplicaId[];
  readonly change: ActiveChange | undefined;
}

/** What a peer last reported. */
export interface PeerStatus {
  readonly id: ReplicaId;
  readonly store: StoreId | undefined;
  readonly availableThrough: Slot; // The peer has every slot up to this one.
  readonly lastContactAgeMs: number; // As of the time when the `GroupView` was built.
}

/** From the protocol to `ChangeService`. */
export type ChangeNotification =
  | { readonly kind: 'group-view'; readonly view: GroupView }
  | ChangeReply
  /** The change took effect. Members in `waitingFor` may still need the removed members' logs. */
  | {
      readonly kind: 'changed';
      readonly requestId: ChangeRequestId;
      readonly membership: Membership;
      readonly waitingFor: readonly ReplicaId[];
    }
  /** The call ended without a known outcome, usually by timing out. */
  | {
      readonly kind: 'unfinished';
      readonly requestId: ChangeRequestId;
      readonly lagging: readonly LaggingMember[];
    }
  /** This replica was removed and then added again. Any pending shutdown is canceled. */
  | { readonly kind: 'rejoined' }
  /** This replica was removed, and no member depends on its log any more. */
  | { readonly kind: 'retired'; readonly membership: Membership; readonly lingerMs: number };

/** From `ChangeService` to the protocol: a `change` call. */
export type ChangeSubmission = {
  readonly kind: 'change';
  readonly requestId: ChangeRequestId;
  readonly edit: MembersEdit;
  readonly isForced: boolean;
  readonly timeoutMs: number;
};
