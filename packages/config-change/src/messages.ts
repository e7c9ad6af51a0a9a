/**
 * The messages of the layer, both between replicas and between the engine and application sides of
 * one replica. All are plain objects, so they can cross threads.
 */
import type { Ballot, Membership, ReplicaId, Slot, StoreId } from '@rsl/core/protocol';
import type { LaggingMember, MembersEdit } from './api.ts';

/** The frame channel of this layer. See `codec/frame.ts` in @rsl/core. */
export const changeChannel = 17;

/** Identifies a `change` call within one replica. */
export type ChangeRequestId = number;

/** The sender is in configuration `number` and has every slot up to `through`. */
export interface ReplicaPosition {
  readonly number: number;
  readonly store: StoreId;
  readonly through: Slot;
}

/** The leader's replies to a `change`. Both are passed on to the application side. */
type ChangeReply = { readonly requestId: ChangeRequestId } & (
  | { readonly kind: 'progress'; readonly lagging: readonly LaggingMember[] }
  | { readonly kind: 'refused'; readonly rule: string; readonly reason: string }
);

/** Sent to the leader repeatedly until the configuration changes. */
export interface ChangeMessage {
  readonly kind: 'change';
  readonly requestId: ChangeRequestId;
  /** Its number is one above that of the configuration being changed. */
  readonly target: Membership;
  readonly isForced: boolean;
}

/** A message between replicas. */
export type ConfigMessage =
  /**
   * Sent only once the position is durable. A receiver in a later configuration replies with
   * `announce`, a receiver in an earlier one with `status`.
   */
  | ({ readonly kind: 'status' } & ReplicaPosition)
  /** This configuration was decided, in the slot before its first. The reply is `status`. */
  | { readonly kind: 'announce'; readonly membership: Membership }
  /**
   * A non-member gets no heartbeats, so it polls for decided slots. Members reply with
   * `leader-info`, and the leader sends another whenever more is decided.
   */
  | ({ readonly kind: 'follow' } & ReplicaPosition)
  /** The sender can serve slots up to `through`. `ballot` is the leader's, if known. */
  | { readonly kind: 'leader-info'; readonly ballot: Ballot; readonly through: Slot }
  | ChangeMessage
  | ChangeReply
  /** Broadcast by the leader once per second during a change. Informational only. */
  | ({ readonly kind: 'change-status' } & ActiveChange);

/** The change that the leader is working on. */
export interface ActiveChange {
  readonly target: Membership;
  readonly lagging: readonly LaggingMember[];
}

/** One replica's point-in-time view of the group. */
export interface GroupView {
  readonly membership: Membership;
  /** Includes non-members that follow the group. */
  readonly peers: readonly PeerStatus[];
  /** Members that have not yet confirmed having all slots before this configuration. */
  readonly waitingFor: readonly ReplicaId[];
  readonly change: ActiveChange | undefined;
}

/** What a peer last reported. */
export interface PeerStatus {
  readonly id: ReplicaId;
  readonly store: StoreId | undefined;
  readonly through: Slot;
  /** Measured when the view was built. */
  readonly lastContactAgeMs: number;
}

/** From the engine side to the application side. */
export type ChangeNotification =
  | { readonly kind: 'group-view'; readonly view: GroupView }
  | ChangeReply
  /** The change took effect. Members in `waitingFor` still need the removed members. */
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
  /** This replica became a member, which cancels a pending retirement. */
  | { readonly kind: 'rejoined' }
  /** This replica was removed, and no member depends on its log any more. */
  | { readonly kind: 'retired'; readonly membership: Membership };

/** From the application side to the engine side: a `change` call. */
export type ChangeSubmission = {
  readonly kind: 'change';
  readonly requestId: ChangeRequestId;
  readonly edit: MembersEdit;
  readonly isForced: boolean;
  readonly timeoutMs: number;
};
