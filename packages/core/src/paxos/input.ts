/** The inputs of the protocol. Its caller, the engine, does all I/O and delivers them. */
import type { LeaderView } from './ballot.ts';
import type { Membership, ReplicaId, StoreId } from './membership.ts';
import type { Message } from './messages.ts';
import type { Slot } from './slot.ts';
import type { Value } from './value.ts';

/** Identifies a read. Unique among the pending reads of a replica. */
export type ReadId = number;

/** An event for the protocol to handle. The current time is passed separately to `step`. */
export type Input =
  /** Delivered at least every `tickMs`. */
  | { readonly kind: 'tick' }
  /** A message from a member. The engine has checked the sender's replica ID and store ID. */
  | { readonly kind: 'message'; readonly from: ReplicaId; readonly message: Message }
  /**
   * A message from another configuration of this group, possibly a later one, for the layer
   * (protocol middleware) that changes configurations. The other fields describe the sender.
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
   * `from` can serve the decided value of every slot up to `through`, regardless of configuration.
   * Replicas that cannot vote receive no heartbeats, so this hint also names the leader for them.
   */
  | {
      readonly kind: 'decided-hint';
      readonly from: ReplicaId;
      readonly through: Slot;
      readonly leader: LeaderView | undefined;
    }
  /** Rejected unless this replica is the leader and `view.freeSlots > 0`. */
  | { readonly kind: 'propose'; readonly value: Value }
  | { readonly kind: 'read'; readonly read: ReadId }
  /** The caller has stopped waiting for this read. */
  | { readonly kind: 'cancel-read'; readonly read: ReadId }
  /** The state machine has executed every slot up to `through`. */
  | { readonly kind: 'executed'; readonly through: Slot }
  /** Whether the log is out of space for new values. Delivered only when that changes. */
  | { readonly kind: 'storage'; readonly isDiskFull: boolean }
  /** Peers confirmed that this replica's store is not an outdated copy, so it may vote. */
  | { readonly kind: 'admitted' }
  /** Ticks resume after having been suspended while the group was idle. */
  | { readonly kind: 'woken' }
  /** The machine was asleep since the last step, and its monotonic clock did not count that. */
  | { readonly kind: 'suspended' }
  /** This pass of the event loop has no more inputs, so deferred messages can be sent. */
  | { readonly kind: 'turn-end' }
  /** Start phase 1 immediately. This is always safe, because safety does not depend on timers. */
  | { readonly kind: 'campaign' }
  /** The state machine was restored to exactly `slot`. */
  | { readonly kind: 'snapshot-installed'; readonly slot: Slot; readonly membership: Membership }
  | { readonly kind: 'truncate'; readonly before: Slot }
  /** A message for the layer that `channel` identifies. The sender need not be a member. */
  | {
      readonly kind: 'layer-message';
      readonly channel: number;
      readonly from: ReplicaId;
      readonly message: object;
    }
  /** A response from the part of that layer that runs on the state machine's thread. */
  | { readonly kind: 'layer-response'; readonly channel: number; readonly response: object }
  /** A connection to a replica of the group, member or not, was established or lost. */
  | { readonly kind: 'connection'; readonly peer: ReplicaId; readonly up: boolean };
