/** What a log stores for its own use, besides a replica's records. An inspection reports it. */
import type { Ballot, ReplicaId, Slot, StoreId, VoteBounds } from '@rsl/core/protocol';
import type { Successor } from './successor.ts';

/** Whom a log belongs to. In a file log, this is the contents of the identity file. */
export interface StoreIdentity {
  readonly format: number;
  readonly group: string;
  readonly replica: ReplicaId;
  readonly store: StoreId;
  /** Earlier store IDs that segment headers may still contain. Updated when the ID changes. */
  readonly formerly: readonly StoreId[];
  /** Describes the new group if disaster recovery replaced this one. The log then cannot open. */
  readonly successor?: Successor;
}

/** Describes an owner: a replica that has records in the log. The keys are stored as JSON. */
export interface OwnerEntry {
  readonly group: string;
  readonly replica: ReplicaId;
  /** The random ID of one incarnation of the owner's log. A new ID takes effect at this record. */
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
