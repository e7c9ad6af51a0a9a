/** The records that a replica writes to its log. */
import type { Ballot } from './ballot.ts';
import type { Membership, StoreId } from './membership.ts';
import type { Slot } from './slot.ts';
import type { Value } from './value.ts';
import type { Vote } from './vote.ts';

/** State that must survive a restart. Only `vote` and `decided` records hold a slot's value. */
export type LogRecord =
  | { readonly kind: 'promise'; readonly ballot: Ballot }
  | { readonly kind: 'vote'; readonly slot: Slot; readonly vote: Vote }
  /** The slot's decided value. Takes precedence over any vote in the slot. */
  | { readonly kind: 'decided'; readonly slot: Slot; readonly value: Value }
  /** For every slot up to `slot`, the value most recently written to the log is the decided one. */
  | { readonly kind: 'decided-through'; readonly slot: Slot }
  | OutcomesRecord
  | { readonly kind: 'configuration'; readonly membership: Membership }
  /** The initial membership that this replica agreed to. It will never agree to a different one. */
  | { readonly kind: 'creation'; readonly membership: Membership }
  | StartRecord
  /** The `StoreVersion` that each peer last reported. Supersedes earlier records of this kind. */
  | { readonly kind: 'store-versions'; readonly storeVersions: readonly StoreVersion[] }
  /**
   * The longest read lease granted. After a restart, the replica sends no promise for this long.
   */
  | { readonly kind: 'lease'; readonly leaseMs: number }
  | SkippedSlotsRecord
  /**
   * Why this replica's state may be wrong, or undefined once the suspicion is cleared. Supersedes
   * earlier records of this kind.
   */
  | { readonly kind: 'divergence'; readonly difference: RecordedDivergence | undefined };

/** The slots that an operator chose to skip, in ascending order. Only the newest record counts. */
export interface SkippedSlotsRecord {
  readonly kind: 'skipped-slots';
  readonly slots: readonly Slot[];
  /** Further slots that this replica will not execute, but that others may not have recorded. */
  readonly pending?: readonly Slot[];
}

/** Written each time a member starts, and again when `limit` changes. Only the newest counts. */
export interface StartRecord {
  readonly kind: 'start';
  /** Counts the starts. */
  readonly count: number;
  /** 48 random bits. */
  readonly nonce: number;
  /** Omitted if the replica cannot tell how far it has executed, as after a crash. */
  readonly limit?: RecordedLimit;
}

/** When this was written, the replica had never executed a slot after `slot`. */
export interface RecordedLimit {
  readonly slot: Slot;
  /** If true, the replica serves nothing from a later slot until it has written another record. */
  readonly isPaused: boolean;
}

/**
 * Checksums of what executing some slots produced, against which a restart verifies its replay.
 * `bytes` is opaque to the log store. The record is needed until `slot` is truncated. No record of
 * this kind supersedes another, even of the same `slot`, and their order does not matter.
 */
export interface OutcomesRecord {
  readonly kind: 'outcomes';
  readonly slot: Slot;
  readonly bytes: Uint8Array;
}

/** A mismatch with another member. It remains on record until a quorum agrees with this replica. */
export interface RecordedDivergence {
  /** The state may be wrong from slot `suspectAfter + 1` onward. */
  readonly suspectAfter: Slot;
  /** The first slot known to differ. */
  readonly slot: Slot;
  /** What differs: the decided values, the results and errors of commands, or the whole state. */
  readonly subject: 'values' | 'outcomes' | 'state';
  /** Set if a quorum has agreed on another history, which thus replaces this replica's. */
  readonly isOutvoted?: true;
}

/**
 * Identifies how recent a log is: its random ID (`store`), its latest `start` record (`count` and
 * `nonce`), and its write counter (`position`). Peers record the version in order to detect a log
 * that was rolled back.
 */
export interface StoreVersion {
  readonly store: StoreId;
  readonly count: number;
  readonly nonce: number;
  readonly position: number;
}
