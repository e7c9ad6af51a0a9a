/** The records that a replica writes to its log. */
import type { Ballot } from './ballot.ts';
import type { Membership, StoreId } from './membership.ts';
import type { Slot } from './slot.ts';
import type { Value } from './value.ts';
import type { Vote } from './vote.ts';

/** State that must survive a restart. Only `vote` and `decided` records belong to a slot. */
export type LogRecord =
  | { readonly kind: 'promise'; readonly ballot: Ballot }
  | { readonly kind: 'vote'; readonly slot: Slot; readonly vote: Vote }
  /** A value learned to be decided. Takes precedence over any vote in the slot. */
  | { readonly kind: 'decided'; readonly slot: Slot; readonly value: Value }
  /** For every slot up to `slot`, the value most recently written to the log is the decided one. */
  | { readonly kind: 'decided-through'; readonly slot: Slot }
  | { readonly kind: 'configuration'; readonly membership: Membership }
  /** The initial membership that this replica agreed to. It will never agree to a different one. */
  | { readonly kind: 'bootstrap'; readonly membership: Membership }
  /** Written each time a member starts. `count` numbers the starts; `nonce` is 48 random bits. */
  | { readonly kind: 'start'; readonly count: number; readonly nonce: number }
  /** The `StoreVersion` that each peer last reported. Supersedes earlier records of this kind. */
  | { readonly kind: 'store-versions'; readonly storeVersions: readonly StoreVersion[] }
  /** The longest lease granted. After a restart, the replica makes no promise for this long. */
  | { readonly kind: 'lease'; readonly leaseMs: number }
  /** The slots that are not executed, ascending. Supersedes earlier records of this kind. */
  | { readonly kind: 'skipped-slots'; readonly slots: readonly Slot[] }
  /** Why the state may be wrong; undefined if it no longer is. Supersedes earlier such records. */
  | { readonly kind: 'divergence'; readonly difference: RecordedDifference | undefined }
  /** Written by `migrateLog`. Supersedes earlier records of this kind. */
  | { readonly kind: 'migration'; readonly migration: LogMigration };

/** A log's part in its latest move between stores. It is plain JSON, which a store only retains. */
export interface LogMigration {
  /**
   * A replica may use an `active` log, and never a `retired` one. Of an `outgoing` source and its
   * `incoming` target, it may use the one that `commitFile` selects.
   */
  readonly phase: 'incoming' | 'outgoing' | 'active' | 'retired';
  /** An absolute path without its extension, `.source` or `.target`. Unique to the migration. */
  readonly commitFile: string;
  /** The locations of the two logs, for messages. */
  readonly from: string;
  readonly to: string;
  /** The store ID that peers know. It applies for as long as the store reports `ownStore`. */
  readonly store: StoreId;
  readonly ownStore: StoreId;
  /** The source's `LogInfo.lostTail`. It applies for as long as `store` does. */
  readonly lostTail?: { readonly through: Slot; readonly ballot: Ballot };
  /** The source's position and number of starts before the migration. */
  readonly position: number;
  readonly startCount: number;
  /** Added to the position that the store reports, so that peers never see it decrease. */
  readonly positionOffset: number;
}

/** This replica differed from another member, and no quorum has agreed with it since. */
export interface RecordedDifference {
  /** A state that includes any slot after this one is suspected of containing the fault. */
  readonly after: Slot;
  /** The first slot known to differ. */
  readonly slot: Slot;
  /** What differs: the decided values, the results and errors of commands, or the whole state. */
  readonly of: 'values' | 'outcomes' | 'state';
}

/**
 * The latest `start` record and log position of a store (one incarnation of a replica's log). Peers
 * record it, so that they can detect a log that was rolled back to an earlier state.
 */
export interface StoreVersion {
  readonly store: StoreId;
  readonly count: number;
  readonly nonce: number;
  readonly position: number;
}

/** The discriminant of `LogRecord`. */
export type LogRecordKind = LogRecord['kind'];
