import type { Ballot, Membership, ReplicaId, Slot, StoreId } from '@rsl/core/protocol';
import type { MembersEdit } from './protocol/change-rules.ts';

/**
 * What the layer of configurations says: to its own kind on other replicas (`Word`), and to its
 * half beside the state machine, which has the callers (`Order`, `Answer`). Plain objects, so that
 * both cross threads.
 */

/** Its frames: see `codec/frame.ts` of @rsl/core. */
export const changeChannel = 17;

/** Names one call of one replica. */
export type ChangeRequestId = number;

// ---- between replicas

export type ConfigMessage =
  /**
   * "I am in configuration `number`, and hold everything through `through`, durably" (R5). Whoever
   * is in a later one answers with `announce`, whoever is in an earlier one with a status.
   */
  | {
      readonly kind: 'status';
      readonly number: number;
      readonly store: StoreId;
      readonly through: Slot;
    }
  /** This configuration was decided, with the slot before its first (R4). Answered by `status`. */
  | { readonly kind: 'announce'; readonly membership: Membership }
  /**
   * Of who has no vote, and so no leader that speaks to it: "tell me what is decided". Answered by
   * `led`, at once and whenever there is more.
   */
  | {
      readonly kind: 'follow';
      readonly number: number;
      readonly store: StoreId;
      readonly through: Slot;
    }
  /** Everything up to here can be learned here; the leader's ballot, as far as it is known. */
  | { readonly kind: 'leader-info'; readonly ballot: Ballot; readonly through: Slot }
  /** To the leader, again and again until the configuration has changed. */
  | {
      readonly kind: 'change';
      readonly requestId: ChangeRequestId;
      /** Its number is that of the configuration to change, and one. */
      readonly target: Membership;
      readonly isForced: boolean;
    }
  /** What a change waits for: members that are not up, or not caught up. */
  | {
      readonly kind: 'progress';
      readonly requestId: ChangeRequestId;
      readonly lagging: readonly LaggingMember[];
    }
  /** Of a leader, once a second while it works on a change: for whoever looks, and no more. */
  | ({ readonly kind: 'change-status' } & ActiveChange)
  | {
      readonly kind: 'refused';
      readonly requestId: ChangeRequestId;
      readonly rule: string;
      readonly reason: string;
    };

/** A change that a leader works on. */
export interface ActiveChange {
  readonly target: Membership;
  readonly lagging: readonly LaggingMember[];
}

/** Somebody whom a change waits for. */
export interface LaggingMember {
  readonly id: ReplicaId;
  /** Slots that it has still to learn; undefined: nobody has heard of it. */
  readonly behindSlots: number | undefined;
}

// ---- between the halves

/** One moment of the group, as one replica sees it. */
export interface GroupView {
  readonly membership: Membership;
  /** Of members, and of others who follow the group. */
  readonly peers: readonly PeerStatus[];
  /** Members that have not said yet that they hold everything from before this configuration. */
  readonly waitingFor: readonly ReplicaId[];
  readonly change: ActiveChange | undefined;
}

/** A replica, as another one has heard of it. */
export interface PeerStatus {
  readonly id: ReplicaId;
  readonly store: StoreId | undefined;
  readonly through: Slot;
  /** How long ago, when it was told. */
  readonly lastContactAgeMs: number;
}

export type ChangeNotification =
  | { readonly kind: 'group-view'; readonly view: GroupView }
  | {
      readonly kind: 'progress';
      readonly requestId: ChangeRequestId;
      readonly lagging: readonly LaggingMember[];
    }
  | {
      readonly kind: 'refused';
      readonly requestId: ChangeRequestId;
      readonly rule: string;
      readonly reason: string;
    }
  /** It is in force; old members are still needed by `awaits`. */
  | {
      readonly kind: 'changed';
      readonly requestId: ChangeRequestId;
      readonly membership: Membership;
      readonly waitingFor: readonly ReplicaId[];
    }
  /** Its time is over, and it is not known to be decided. */
  | {
      readonly kind: 'unfinished';
      readonly requestId: ChangeRequestId;
      readonly lagging: readonly LaggingMember[];
    }
  /** It is a member again, before it has ended. */
  | { readonly kind: 'rejoined' }
  /** This replica is no member any more, and nobody needs it. */
  | { readonly kind: 'retired'; readonly membership: Membership };

export type ChangeSubmission = {
  readonly kind: 'change';
  readonly requestId: ChangeRequestId;
  readonly edit: MembersEdit;
  readonly isForced: boolean;
  /** For how long it is tried. */
  readonly timeoutMs: number;
};
