/** The outputs of the protocol, which does no I/O itself. Its caller, the engine, performs them. */
import type { Ballot } from './ballot.ts';
import type { ReadId } from './input.ts';
import type { LogRecord } from './log-record.ts';
import type { Membership, ReplicaId } from './membership.ts';
import type { DurableMessage, TransferReply, VolatileMessage } from './messages.ts';
import type { ExtraPeer } from './peer-class.ts';
import type { Slot } from './slot.ts';
import type { Value } from './value.ts';

/** A message and its recipient, which may be the sender itself. */
export interface Send<M> {
  readonly to: ReplicaId;
  readonly message: M;
}

/**
 * An action for the engine to perform. A promise or vote must be durable before a message reveals
 * it, so the types allow a 1a, 1b, 2b or lease-grant only in the `then` list of a `persist` effect.
 */
export type Effect =
  /**
   * Append `records`, if any. When they and all earlier records are durable, send the messages in
   * `then`. The records of one effect are written atomically. The effects that survive a crash are
   * a prefix of those requested.
   */
  | {
      readonly kind: 'persist';
      readonly records: readonly LogRecord[];
      readonly then: readonly Send<DurableMessage>[];
    }
  | { readonly kind: 'send'; readonly to: ReplicaId; readonly message: VolatileMessage }
  /** Pass a decided slot to the state machine. Each slot is passed exactly once, in order. */
  | {
      readonly kind: 'execute';
      readonly slot: Slot;
      readonly value: Value;
      readonly membership: Membership;
    }
  /** The value of a `propose` input was refused. It was not proposed and never will be. */
  | { readonly kind: 'reject'; readonly value: Value; readonly leader: ReplicaId | undefined }
  | { readonly kind: 'read-ready'; readonly read: ReadId } // The linearizable read may now run.
  /** Help a replica catch up: send it the log's slots `fromSlot` … `through` in a learn-reply. */
  | {
      readonly kind: 'serve';
      readonly to: ReplicaId;
      readonly fromSlot: Slot;
      readonly through: Slot;
      readonly bytesMax: number;
      readonly firstSlot: Slot; // The oldest slot in this replica's log.
      readonly decidedThrough: Slot;
    }
  /** This replica needs a snapshot, because `peer` cannot supply the missing `neededSlot`. */
  | { readonly kind: 'snapshot-needed'; readonly neededSlot: Slot; readonly peer: ReplicaId }
  /** The configuration ends with this slot, which was just passed to the state machine. */
  | { readonly kind: 'stopped'; readonly slot: Slot }
  /** The replica entered this configuration. Connect to its members, and tag messages with it. */
  | { readonly kind: 'configured'; readonly membership: Membership }
  /** All members have caught up with this configuration, so removed members can be shut down. */
  | { readonly kind: 'reconfiguration-complete' }
  /** Stay connected to these joining or leaving replicas. Replaces the previous list. */
  | { readonly kind: 'set-extra-peers'; readonly peers: readonly ExtraPeer[] }
  | { readonly kind: 'truncate-log'; readonly before: Slot }
  /**
   * Snapshots are stored on the disk volume `volume`. If the log shares that volume, ask it to
   * leave `bytes` free, so that there is room to save snapshots.
   */
  | { readonly kind: 'leave-space-for-snapshots'; readonly volume: string; readonly bytes: number }
  /** A snapshot of `slot` was loaded into the state machine. Execution continues after it. */
  | { readonly kind: 'installed'; readonly slot: Slot }
  /** The digest of the state at `slot` is being computed. `slot` is 0 if that has failed. */
  | { readonly kind: 'hashing'; readonly slot: Slot }
  /** Compare this digest of the state at `slot` with those of the other members. */
  | {
      readonly kind: 'state-digest';
      readonly slot: Slot;
      readonly layout: number;
      readonly digest: string;
      /** False if a difference is only reported, and neither stops the replica nor fails calls. */
      readonly isEnforced: boolean;
      /** How long a difference waits for further digests, before calls are refused. */
      readonly waitMs: number;
    }
  /** Send a message of @rsl/snapshot. */
  | { readonly kind: 'snapshot-send'; readonly to: ReplicaId; readonly message: object }
  /** Pass a request to the service that saves and loads snapshots. */
  | { readonly kind: 'snapshot-request'; readonly request: object }
  /** Send a message of @rsl/config-change. */
  | { readonly kind: 'change-send'; readonly to: ReplicaId; readonly message: object }
  /** Like `change-send`, but waits until earlier records are durable. `to` may be this replica. */
  | { readonly kind: 'change-send-durable'; readonly to: ReplicaId; readonly message: object }
  /** Pass a notification to the service that tracks the calls for membership changes. */
  | { readonly kind: 'change-notification'; readonly notification: object }
  /**
   * This replica became leader and may propose. A `recovered` or `following` effect comes later.
   */
  | { readonly kind: 'leading'; readonly ballot: Ballot }
  /** The leader has executed everything that earlier leaders may have decided. */
  | { readonly kind: 'recovered'; readonly ballot: Ballot }
  /**
   * This replica stopped leading, or the leader or its cookie (application-defined text) changed.
   */
  | {
      readonly kind: 'following';
      readonly leader: ReplicaId | undefined;
      readonly cookie?: string | undefined;
    }
  /** A requested leadership transfer failed, or its target was already the leader. */
  | TransferReply
  /** The leader is stepping down, because it could not get this slot decided. */
  | { readonly kind: 'stalled'; readonly slot: Slot }
  /** The protocol ignored a message that would violate safety. The engine counts and logs this. */
  | { readonly kind: 'violation'; readonly reason: string };
