/** Types for a log's internal bookkeeping data, which log inspection also reports. */
import type { Ballot, ReplicaId, Slot, StoreId } from '@rsl/core';
import type { VoteBounds } from '@rsl/core/protocol';
import type { Successor } from './successor.ts';

/** Identifies the replica that owns a log. A file log stores this in its identity file. */
export interface StoreIdentity {
  readonly format: number;
  readonly group: string;
  readonly replica: ReplicaId;
  /** The random ID under which the replica votes. */
  readonly store: StoreId;
  /** The log's earlier store IDs, which the headers of segment files may still contain. */
  readonly formerly: readonly StoreId[];
  /** The group that replaced this one in a disaster recovery. If set, the log cannot be opened. */
  readonly successor?: Successor;
}

/**
 * Describes an *owner*, a replica with records in the log. Stored as JSON, so do not rename keys.
 */
export interface OwnerEntry {
  readonly group: string;
  readonly replica: ReplicaId;
  /** The random ID under which the owner votes. */
  readonly store: StoreId;
  readonly firstSlot: Slot;
  /**
   * The sequence number of the owner's last append. Used to detect that the log was replaced by an
   * older copy.
   */
  readonly position: number;
  /** True if the log's files were copied or restored since the owner got this store ID. */
  readonly copied: boolean;
}

/** The records that occur only in a log that several groups share. */
export type SharedRecord =
  | { readonly kind: 'owner'; readonly owner: OwnerEntry }
  /** Discards all records of its owner. No later record has that owner. */
  | { readonly kind: 'owner-deleted' }
  | { readonly kind: 'first-slot'; readonly slot: Slot }
  /** Written by compaction in place of a vote with a corrupt value. Keeps its slot and ballot. */
  | { readonly kind: 'lost-vote'; readonly slot: Slot; readonly ballot: Ballot }
  /** Written by compaction in place of a corrupt decided value. */
  | { readonly kind: 'lost-decided'; readonly slot: Slot };

/** Votes up to this slot and ballot may be missing, because the log lost its newest records. */
export interface LostTailRecord extends VoteBounds {
  readonly kind: 'lost-tail';
}
