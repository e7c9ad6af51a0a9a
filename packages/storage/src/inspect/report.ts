/** The result types of `inspectLog`. They are plain data, apart from the bytes of values. */
import type { Ballot, Membership, ReplicaId, Slot, StoreId } from '@rsl/core';
import type { LogRecord, RecordedDivergence, StoreVersion, VoteBounds } from '@rsl/core/protocol';
import type { LostTailRecord, SharedRecord, StoreIdentity } from './stored-types.ts';

/** A part of the log that is corrupt, unreadable or missing. */
export interface Damage {
  readonly file: string;
  /** The byte offset in `file`; 0 for a missing file. */
  readonly offset: number;
  readonly problem: string;
  /** True if only the end of the log is affected. The records before the damage are usable. */
  readonly isAtTail?: boolean;
  /** Set if only the value of this slot is affected. All other records are usable. */
  readonly slot?: Slot;
}

/** One of the files (segments) that make up the log. */
export interface InspectedSegment {
  readonly sequence: number;
  readonly file: string;
  /**
   * The store ID that the log had when this segment was started. Undefined if the segment's header
   * is unreadable or belongs to another segment.
   */
  readonly store: StoreId | undefined;
  /** The file size. */
  readonly bytes: number;
  /** The end offset of the last write group (atomic append); 0 if the header is unreadable. */
  readonly usedBytes: number;
  /** The number of write groups. */
  readonly groups: number;
  /**
   * Whether this file is a copy, for example from a backup.
   * - `'copied'`: certainly a copy.
   * - `'device-changed'`: possibly a copy. The file's device number has changed, but a reboot can
   *   also cause that.
   */
  readonly copyStatus: 'original' | 'device-changed' | 'copied';
  /** True if a running replica deleted the segment during the scan, so data may be missing. */
  readonly wasRemoved: boolean;
}

/**
 * One replica's stored state, identified by the random ID `store`. A shared log holds the states of
 * many replicas.
 */
export interface InspectedStore {
  readonly group: string;
  readonly replica: ReplicaId;
  readonly store: StoreId;
  /** The first retained slot. Records of lower, truncated slots may still be in the files. */
  readonly firstSlot: Slot;
  /** The highest stored slot, or 0 if there is none. */
  readonly lastSlot: Slot;
  /** All slots up to this one are known to be decided. 0 if no slot is. */
  readonly decidedThrough: Slot;
  /** The highest ballot promised or voted in. */
  readonly promise: Ballot | undefined;
  readonly configuration: Membership | undefined;
  /** The membership with which this replica agreed to create the group. */
  readonly creation: Membership | undefined;
  /** How many times the replica has started, and the random nonce of its latest start. */
  readonly start: { readonly count: number; readonly nonce: number } | undefined;
  /**
   * The start count and log position that each peer last reported. They reveal whether a peer's
   * store was replaced by an older copy.
   */
  readonly storeVersions: readonly StoreVersion[];
  /** The longest lease that the replica may have granted, in milliseconds. */
  readonly leaseMs: number;
  /** The slots that the `skip` option has excluded from execution, in ascending order. */
  readonly skippedSlots: readonly Slot[];
  /** The number of this replica's last write group. Write groups are numbered from 1. */
  readonly position: number;
  /** True if the files were copied after the store ID was assigned. Shared and NVM logs only. */
  readonly copied: boolean;
  /** `votes` and `decided` count the records of each kind, including those of truncated slots. */
  readonly votes: number;
  readonly decided: number;
  /** The slots whose value has no intact copy, each with the ballot of the corrupt vote. */
  readonly lost: readonly { readonly slot: Slot; readonly ballot: Ballot }[];
  /**
   * Upper bounds on the slots and ballots of the votes that may have been lost from the end of the
   * log. Undefined if the log has never lost its end.
   */
  readonly lostTail: VoteBounds | undefined;
  /** True if the replica has recorded that its state may differ from the other members'. */
  readonly divergence?: RecordedDivergence;
}

/** The end of the log, where the next write goes. */
export interface LogTail {
  readonly file: string;
  readonly offset: number;
  /**
   * True if an unacknowledged write is partly present, because it is in progress or a crash
   * interrupted it. This is not damage, and the next start discards it.
   */
  readonly torn: boolean;
}

/** Describes a log, except for its individual records. */
export interface LogReport {
  /** The log's directory. For an NVM log, which has no segments or spares, the path of its file. */
  readonly directory: string;
  /** Describes the process that has the log open, if any. That process may be writing to it. */
  readonly usedBy: string | undefined;
  /**
   * True if the host went down before the log was synced, or a sync failed. The stored records are
   * valid, but votes may be missing, so the replica cannot vote with the log.
   */
  readonly mayHaveLostWrites: boolean;
  /** Undefined if the identity file is missing or damaged, or store creation did not finish. */
  readonly identity: StoreIdentity | undefined;
  /** True for a log created by `sharedFileLog`. */
  readonly isShared: boolean;
  readonly segments: readonly InspectedSegment[];
  /** Preallocated files that are ready to become segments. */
  readonly spares: { readonly files: number; readonly bytes: number };
  /** Undefined if the last segment is missing or unreadable. */
  readonly tail: LogTail | undefined;
  /** The stores in the log. A shared log has one per replica group; any other log has just one. */
  readonly stores: readonly InspectedStore[];
  /** The first 1,000 problems found. */
  readonly damage: readonly Damage[];
  /** The total number of problems found. */
  readonly damageCount: number;
}

/** A stored vote or decided value. */
export interface InspectedValue {
  readonly kind: 'vote' | 'decided';
  readonly slot: Slot;
  /** Undefined for a decided value. */
  readonly ballot: Ballot | undefined;
  readonly bytes: number;
  readonly checksum: number;
  /**
   * The value, or undefined if its checksum fails. Valid only until the `visit` callback of
   * `inspectLog` finishes.
   */
  readonly value: Uint8Array | undefined;
}

type MetadataRecord = Exclude<LogRecord, { kind: 'vote' | 'decided' }>;

/** A record and its location. */
export interface InspectedRecord {
  readonly record: InspectedValue | MetadataRecord | SharedRecord | LostTailRecord;
  /** The name of the replica group that owns the record. */
  readonly group: string;
  /** The byte offset of the record's header in the file. */
  readonly offset: number;
  /** True if compaction copied the record from an older segment. Shared logs only. */
  readonly copied: boolean;
}

/** A write group: the records of one atomic append. */
export interface InspectedWriteGroup {
  readonly file: string;
  readonly offset: number;
  readonly number: number;
  readonly records: readonly InspectedRecord[];
}

/** Options for `inspectLog`. */
export interface InspectLogOptions {
  /**
   * Called for each valid write group in log order; a returned promise is awaited. A segment's
   * first write group only repeats earlier metadata, so it is skipped except in the oldest segment.
   */
  readonly visit?: (group: InspectedWriteGroup) => void | Promise<void>;
  /** Called as the segment files are read. Starts over if corrupt values require a second scan. */
  readonly onProgress?: ((bytes: number, bytesTotal: number) => void) | undefined;
}

/** A log in any format. `inspect` scans it from the start. */
export interface InspectableLog {
  readonly location: string;
  inspect(options: InspectLogOptions): Promise<LogReport>;
}
