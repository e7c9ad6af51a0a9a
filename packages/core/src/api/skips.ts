/** The options and the result of `Replica.skipSlot`. */
import type { ReplicaId } from '../paxos/membership.ts';

/** Options for `Replica.skipSlot`. */
export interface SkipSlotOptions {
  /**
   * Members whose proof the skip goes without. If one of them has finished the slot, the results
   * that it returned from there on are lost. A quorum of the voters must remain.
   */
  readonly without?: readonly ReplicaId[];
}

/** Why a skip is not agreed yet. */
export interface SkipObjection {
  readonly member: ReplicaId;
  /** True if waiting cannot help. */
  readonly isFinal: boolean;
  /** What is missing and what to do. */
  readonly message: string;
}

/** How far the members have got with a skip, as one replica sees it. */
export interface SkipProgress {
  readonly isAgreed: boolean;
  /** May be empty for a moment before the skip is agreed. */
  readonly objections: readonly SkipObjection[];
}
