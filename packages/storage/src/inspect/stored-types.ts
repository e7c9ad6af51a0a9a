/** Types for a log's internal bookkeeping data, which log inspection also reports. */
import type { Ballot, ReplicaId, Slot, StoreId, VoteBounds } from '@rsl/core/protocol';
import type { Successor } from './successor.ts';

/** Identifies the replica that owns a log. A file log stores this in its identity file. */
export interface StoreIdentity {
  readonly format: number;
  readonly group: string;
  readonly replica: ReplicaId;
  readonly store: StoreId;
  /** Earlier store IDs that segment headers may still contain. Updated when the ID changes. */
  readonly formerly: readonly StoreId[];
  /** The new group, if disaster recovery replaced this log's group. If set, opening fails. */
  readonly successor?: Successor;
}

/** Describes an owner: a replica that has records in the log. Stored as JSON with these keys. */
export interface OwnerEntry {
  readonly group: string;
  readonly replica: ReplicaId;
  /** The random ID that identifies the owner as an acceptor. A new ID applies from this record. */
  readonly store: StoreId;
  readonly firstSlot: Slot;
  /** The number of the owner's last write group (atomic append). Used to detect rollbacks. */
  readonly position: number;
  /** True if the log's files were copied or restored since the owner got this store ID. */
  readonly copied: boolean;
}

/** The records that occur only in a log that several groups share. */
export type SharedRecord =
  | { readonly kind: 'owner'; readonly owner: OwnerEntry }
  | { readonly kind: 'first-slot'; readonly slot: Slot }
  /** Written when compaction finds a vote's value corrupt, to preserve the slot and ballot. */
  | { readonly kind: 'lost-vote'; readonly slot: Slot; readonly ballot: Ballot }
  | { readonly kind: 'lost-decided'; readonly slot: Slot };

/** Says that votes up to this slot and ballot may be missing, because the log lost its tail. */
export interface LostTailRecord extends VoteBounds {
  readonly kind: 'lost-tail';
}
