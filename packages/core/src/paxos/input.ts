/**
 * The inputs of the Paxos protocol. The engine, which does all I/O, delivers them to `step`. Some
 * inputs are for the optional parts that wrap the protocol: snapshots and membership changes.
 */
import type { LeaderView } from './ballot.ts';
import type { ElectionPolicy } from './election/policy.ts';
import type { Membership, ReplicaId, StoreId } from './membership.ts';
import type { Message } from './messages.ts';
import type { Slot } from './slot.ts';
import type { Value } from './value.ts';

/** Identifies a read. Unique among the pending reads of a replica. */
export type ReadId = number;

/** An event for the protocol to handle. The current time is passed separately to `step`. */
export type Input =
  /** A tick of the replica's periodic timer. An idle replica skips ticks. */
  | { readonly kind: 'tick' }
  /** A message from a member, whose replica ID and store ID (the ID of its log) were verified. */
  | { readonly kind: 'message'; readonly from: ReplicaId; readonly message: Message }
  /**
   * A message from an earlier or later configuration of this group, for @rsl/config-change.
   * The other fields describe the sender. `fingerprint` is the CRC of the sender's membership.
   */
  | {
      readonly kind: 'cross-config-message';
      readonly from: ReplicaId;
      readonly store: StoreId;
      readonly configuration: number;
      readonly fingerprint: number;
      readonly message: Message;
    }
  /**
   * Replica `from` can serve all decided values up to slot `through`, even those decided in other
   * configurations. A non-member gets no heartbeats, so it learns who leads from the `leader`
   * field.
   */
  | {
      readonly kind: 'decided-hint';
      readonly from: ReplicaId;
      readonly through: Slot;
      readonly leader: LeaderView | undefined;
    }
  /**
   * Propose `value` in the next slot. Rejected unless this replica leads and its pipeline has room
   * (`view.freeSlots > 0`). With `isLast`, the leader then proposes nothing more in its ballot, and
   * transfers leadership.
   */
  | { readonly kind: 'propose'; readonly value: Value; readonly isLast?: boolean }
  | { readonly kind: 'read'; readonly read: ReadId }
  /** The caller has stopped waiting for this read. */
  | { readonly kind: 'cancel-read'; readonly read: ReadId }
  /** The state machine has executed every slot up to `through`. */
  | { readonly kind: 'executed'; readonly through: Slot }
  /** The state machine has just blocked this replica for `tookMs`, after warning of it. */
  | { readonly kind: 'slow-execution'; readonly tookMs: number }
  /** Whether the log is out of space for new values. Delivered only when that changes. */
  | { readonly kind: 'storage'; readonly isDiskFull: boolean }
  /** Whether the log is slow to complete an append. Repeated on every tick during the stall. */
  | { readonly kind: 'log-stall'; readonly isLogStalled: boolean }
  /** The application changed this replica's election settings. */
  | { readonly kind: 'policy'; readonly policy: ElectionPolicy }
  /**
   * Lists the members whose wall clocks disagree with a quorum. Members that are not listed are
   * preferred as leader.
   */
  | { readonly kind: 'clock-skew'; readonly skewed: readonly ReplicaId[] }
  /** Peers confirmed that this replica's log was not rolled back, so it may vote. */
  | { readonly kind: 'rollback-check-passed' }
  /** An idle period has ended. During that period, heartbeats and ticks were paused. */
  | { readonly kind: 'woken' }
  /**
   * The host was suspended since the last step, and the monotonic clock did not count that time.
   */
  | { readonly kind: 'suspended' }
  /**
   * This pass of the event loop has no more inputs, so deferred messages can be sent.
   * `awaitsDecisions` is true if a local caller is waiting for a slot to execute. If `isClosing`,
   * the replica is about to close, so it announces and records its decisions without delay. With
   * `recordsDecisions`, it only records them. The engine sends this input only if one of those two
   * or `view.needsTurnEnd` is true, or if a replica that does not lead awaits decisions.
   */
  | {
      readonly kind: 'turn-end';
      readonly awaitsDecisions?: boolean;
      readonly isClosing?: boolean;
      readonly recordsDecisions?: boolean;
    }
  /**
   * Start phase 1 now, if this replica may lead. Safety does not depend on when a campaign starts.
   */
  | { readonly kind: 'campaign' }
  /** `candidate` is about to campaign, so neither compete with it nor help a rival for a while. */
  | { readonly kind: 'expect-campaign'; readonly candidate: ReplicaId }
  /**
   * Ask the leader, which may be this replica, to transfer leadership. If `to` is undefined, the
   * leader chooses a voter. If this replica leads, `among` limits that choice. The request may be
   * lost or ignored, so the caller must repeat it.
   */
  | {
      readonly kind: 'transfer';
      readonly to: ReplicaId | undefined;
      readonly among?: readonly ReplicaId[];
      /** An operator requested this transfer, so election priorities must not reverse it. */
      readonly isOperatorChoice?: boolean;
    }
  /** This replica is shutting down, and will stop as soon as another replica leads. */
  | { readonly kind: 'closing' }
  /** While a snapshot is being loaded, the replica votes, but neither executes nor leads. */
  | { readonly kind: 'loading'; readonly isLoading: boolean }
  /** The state machine was restored to exactly `slot`. */
  | { readonly kind: 'snapshot-installed'; readonly slot: Slot; readonly membership: Membership }
  /** Delete the slots below `before` from the log. */
  | { readonly kind: 'truncate'; readonly before: Slot }
  /** A message of @rsl/snapshot, from a sender that its codec allows. */
  | { readonly kind: 'snapshot-message'; readonly from: ReplicaId; readonly message: object }
  /** A response or notification from the service that saves and loads snapshots. */
  | { readonly kind: 'snapshot-response'; readonly response: object }
  /** A message of @rsl/config-change, from a sender that its codec allows. */
  | { readonly kind: 'change-message'; readonly from: ReplicaId; readonly message: object }
  /** A caller on this replica requests a membership change. */
  | { readonly kind: 'change-submission'; readonly submission: object }
  /** `up` is true if `peer` is now connected and authorized, and false otherwise. */
  | { readonly kind: 'connection'; readonly peer: ReplicaId; readonly up: boolean };
