/** The pluggable interface for storing snapshots. */
import type { Membership } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';

/** Describes the state that a snapshot holds. */
export interface SnapshotDescriptor {
  /** The snapshot is the state after exactly this slot. */
  readonly slot: Slot;
  /** The configuration in effect for the next slot. */
  readonly membership: Membership;
  /** The content's format version, 1 … 65,535. The caller chooses it; the store just records it. */
  readonly layout: number;
}

/** The JSON-serializable metadata of a complete snapshot. Equal digests mean equal snapshots. */
export interface SnapshotMeta extends SnapshotDescriptor {
  /** The size of the content. */
  readonly bytes: number;
  /** SHA-256 of the content, as 64 lower-case hex digits. */
  readonly digest: string;
}

/** Identifies a snapshot. */
export type SnapshotKey = Pick<SnapshotMeta, 'digest' | 'slot'>;

/**
 * Stores the snapshots of one replica. All calls come from one thread. After a crash at any point,
 * the committed snapshots must be intact, and no uncommitted snapshot may be visible.
 *
 * The store's factory must refuse another group's store with RSL_WRONG_STORE, and must delete the
 * files of an interrupted `create`. `@rsl/testing` tests a store, but does not simulate a crash.
 */
export interface SnapshotStore {
  /**
   * Lists the committed snapshots, highest slot first. Only their metadata has been verified;
   * `SnapshotReader.verify` checks the content.
   */
  list(): Promise<readonly SnapshotMeta[]>;
  /** Returns a human-readable location of a committed snapshot, such as a file path. */
  locationOf(meta: SnapshotMeta): string;
  /**
   * Starts a new snapshot, which becomes visible on commit and replaces any snapshot of the same
   * slot. Rejects with RSL_INVALID_OPTION if a snapshot is already being created.
   */
  create(descriptor: SnapshotDescriptor): Promise<SnapshotWriter>;
  /**
   * Starts copying another replica's snapshot. If a partial copy of that snapshot exists, even from
   * before a crash, the copy resumes after the verified bytes. A partial copy of any other snapshot
   * is deleted. Only one copy may run at a time, but it may overlap with a `create`.
   */
  copy(meta: SnapshotMeta): Promise<SnapshotWriter>;
  /** Returns the snapshot whose partial copy can be resumed, if any, even after a crash. */
  findPartialCopy(): Promise<SnapshotKey | undefined>;
  /**
   * Opens a snapshot for reading. Rejects with RSL_SNAPSHOT_GONE unless `list` includes it. If
   * another program has deleted it, also rejects with that code, and drops it from `list`.
   */
  open(meta: SnapshotMeta): Promise<SnapshotReader>;
  /**
   * Deletes the snapshots of slots below `before`, but not that of slot `except`. An open snapshot
   * disappears from `list` immediately, but stays readable and is deleted when it is closed.
   */
  discardBefore(before: Slot, except?: Slot): Promise<void>;
  /**
   * Excludes a snapshot that failed verification from `list`, even after a restart. The most
   * recently quarantined snapshot is retained for inspection.
   */
  quarantine(meta: SnapshotMeta): Promise<void>;
  /**
   * Returns the location of the quarantined snapshot, if any. A store that never quarantines a
   * snapshot by itself, as when it opens, may omit this method.
   */
  findQuarantined?(): Promise<string | undefined>;
  /**
   * Opens a separate store for the states that the replica saves when it diverges. Nothing that is
   * done to either store affects the other's snapshots. The caller closes the new store first. If
   * this method is omitted, those states are not saved.
   */
  openDivergedStore?(): Promise<SnapshotStore>;
  /** Returns the free space for new snapshots. A store that cannot tell may omit this method. */
  bytesFree?(): Promise<number>;
  /**
   * Returns the disk volume that holds the snapshots, and the size of the newest snapshot. A store
   * that shares no volume with a log may omit this method.
   */
  footprint?(): Promise<SnapshotFootprint>;
  /**
   * Called when space is low, to free the space that no committed snapshot uses. Deletes any
   * quarantined snapshot, and completes any background deletions. If `options.partialCopy` is true,
   * also deletes the partial copy, unless it is open.
   */
  reclaim?(options: { readonly partialCopy: boolean }): Promise<void>;
  /** Aborts all writers and closes all readers. A copy may be suspended instead. Idempotent. */
  close(): Promise<void>;
}

/**
 * The disk usage of snapshots, so that a log on the same volume can leave room for the next one.
 */
export interface SnapshotFootprint {
  /** Identifies the volume: for files, the device number of their file system, in decimal. */
  readonly volume: string;
  /** The stored size of the newest snapshot, or an upper bound on it; 0 if there is none. */
  readonly newestBytes: number;
}

/** Writes a snapshot that is not visible yet. Calls must not overlap. */
export interface SnapshotWriter {
  /** The number of content bytes written so far, which is the offset at which to continue. */
  readonly bytes: number;
  /**
   * Appends any amount of content and takes ownership of `bytes`. After RSL_STORAGE_FULL or
   * RSL_STORAGE_FAILED, only `abort` or `suspend` may be called.
   */
  write(bytes: Uint8Array): Promise<void>;
  /**
   * Resolves once the snapshot is durable and visible. A copy that does not match its metadata is
   * deleted, and the call rejects with RSL_SNAPSHOT_CORRUPT.
   */
  commit(): Promise<SnapshotMeta>;
  /** Deletes everything written. Does nothing after `commit` or an earlier `abort`. */
  abort(): Promise<void>;
  /** Pauses a copy, so that a later `copy` can resume it. For a new snapshot, same as `abort`. */
  suspend(): Promise<void>;
}

/** Reads a snapshot, even one that is discarded or replaced while open. Calls must not overlap. */
export interface SnapshotReader {
  readonly meta: SnapshotMeta;
  /**
   * Returns 1 … `bytesMax` verified bytes of content from `offset`, or no bytes at the end. The
   * caller owns the result, and may transfer its buffer to another thread if the result fills it.
   * Rejects with RSL_SNAPSHOT_CORRUPT on a checksum mismatch.
   */
  read(offset: number, bytesMax: number): Promise<Uint8Array>;
  /** Reads all content. Rejects with RSL_SNAPSHOT_CORRUPT if it differs from what was committed. */
  verify(): Promise<void>;
  /** Releases the snapshot, so that it can be deleted. Idempotent. */
  close(): Promise<void>;
}
