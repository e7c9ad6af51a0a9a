/** The result types of `inspectLog`. They are plain data, apart from the bytes of values. */
import type {
  Ballot,
  LogRecord,
  Membership,
  ReplicaId,
  Slot,
  StoreVersion,
  StoreId,
} from '@rsl/core/protocol';
import type { StoreIdentity } from '../format/directory.ts';
import type { SharedRecord } from '../format/shared-record.ts';

/** A part of the log that is corrupt, unreadable or missing. */
export interface Damage {
  readonly file: string;
  /** The byte offset in `file`; 0 for a missing file. */
  readonly offset: number;
  readonly problem: string;
}

/** One segment file. */
export interface InspectedSegment {
  readonly sequence: number;
  readonly file: string;
  /** Undefined if the header is unreadable or belongs to another segment. */
  readonly store: StoreId | undefined;
  /** The file size. */
  readonly bytes: number;
  /** The end offset of the last append group; 0 if the header is unreadable. */
  readonly usedBytes: number;
  /** The number of append groups. */
  readonly groups: number;
  /** Whether the segment was copied to another file, or only its device number has changed. */
  readonly copied: 'no' | 'device' | 'files';
  /** True if a running replica reclaimed it during the scan, which may then be incomplete. */
  readonly wasRemoved: boolean;
}

/** The stored state of one replica. A shared log has one per replica group. */
export interface InspectedStore {
  readonly group: string;
  readonly replica: ReplicaId;
  readonly store: StoreId;
  /** Lower slots are truncated, although their records may still be in the files. */
  readonly firstSlot: Slot;
  /** 0 if no slot is stored. */
  readonly lastSlot: Slot;
  /** 0 if no slot is known to be decided. */
  readonly decidedThrough: Slot;
  /** The highest ballot promised or voted in. */
  readonly promise: Ballot | undefined;
  readonly configuration: Membership | undefined;
  readonly bootstrap: Membership | undefined;
  /** The most recent start record. */
  readonly start: { readonly count: number; readonly nonce: number } | undefined;
  readonly storeVersions: readonly StoreVersion[];
  /** The longest lease that the replica may have granted, in milliseconds. */
  readonly leaseMs: number;
  /** The number of the last append group that this replica appended. */
  readonly position: number;
  /** True if the files were copied since the store was created or renewed. Shared logs only. */
  readonly copied: boolean;
  /** The numbers of vote and decided records in the files, including truncated slots. */
  readonly votes: number;
  readonly decided: number;
  /** The slots with a lost value that no other record replaces, each with its vote's ballot. */
  readonly lost: readonly { readonly slot: Slot; readonly ballot: Ballot }[];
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
  readonly directory: string;
  /** Describes the process that has the log open, if any. The log may have changed meanwhile. */
  readonly usedBy: string | undefined;
  /**
   * True if the machine stopped before the log was synced, or a sync failed. The stored records are
   * valid, but votes may be missing, so opening the log fails with `RSL_LOG_UNSYNCED`.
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
  /** One entry, or one per replica group in a shared log. */
  readonly stores: readonly InspectedStore[];
  /** The first 1,000 findings, in the order they were found. */
  readonly damage: readonly Damage[];
  /** The total number of findings. */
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
  /** Undefined if the checksum fails. A view that is valid only until the visit ends. */
  readonly value: Uint8Array | undefined;
}

type ControlRecord = Exclude<LogRecord, { kind: 'vote' | 'decided' }>;

/** A record and its location. */
export interface InspectedRecord {
  readonly record: InspectedValue | ControlRecord | SharedRecord;
  /** The name of the replica group that owns the record. */
  readonly group: string;
  /** The byte offset of the record's header in the file. */
  readonly offset: number;
  /** True if compaction copied the record from an older segment. Shared logs only. */
  readonly copied: boolean;
}

/** An append group: records that were stored atomically. */
export interface InspectedGroup {
  readonly file: string;
  readonly offset: number;
  readonly number: number;
  readonly records: readonly InspectedRecord[];
}

/** Options for `inspectLog`. */
export interface InspectLogOptions {
  /**
   * Called for each valid append group in log order, except for carry-over groups that repeat
   * earlier segments. If it returns a promise, the scan waits for it.
   */
  readonly visit?: (group: InspectedGroup) => void | Promise<void>;
}
