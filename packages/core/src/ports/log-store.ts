/** The pluggable interface for a replica's durable log. */
import type { RslError } from '../errors/errors.ts';
import type { LogRecord } from '../paxos/log-record.ts';
import type { StoreId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { Value } from '../paxos/value.ts';

/** Upper bounds on a set of votes: no slot is above `through`, and no ballot is above `ballot`. */
export interface VoteBounds {
  readonly through: Slot;
  readonly ballot: Ballot;
}

/** The identity and current state of a log store. */
export interface LogInfo {
  /** A random ID that identifies the store as an acceptor. Only `changeStoreId` changes it. */
  readonly store: StoreId;
  /** True if no store existed and this `open` created it. */
  readonly created: boolean;
  /** The first slot that has not been truncated; 1 in a new store. */
  readonly firstSlot: Slot;
  /** The highest slot with a stored vote or decided value; 0 if there is none. */
  readonly lastSlot: Slot;
  readonly bytesUsed: number;
  /**
   * A write counter that never decreases, even across restarts. A store at position 9 must include
   * every write that was durable at position 8. If a store opens at a lower position than it once
   * reported, it was replaced by an older copy, so every append of a promise or vote must raise the
   * position. `recover` returns the position as of `open`.
   */
  readonly position: number;
  /**
   * Whether the store seems to have been copied. `original`: the files are the originals. `copied`:
   * they were copied or restored from a backup, so a replica refuses to start. `device-changed`:
   * only the disk's device number has changed.
   */
  readonly copyStatus: 'original' | 'device-changed' | 'copied';
  /**
   * An estimate of the bytes that can still be appended. It must fall as the log grows and rise
   * after a truncation. Otherwise snapshots are not saved in time to keep the log from filling up.
   */
  readonly bytesFree: number;
  /** The slot and ballot of each recorded vote whose value is unreadable. */
  readonly damaged: ReadonlyMap<Slot, Ballot>;
  /**
   * Upper bounds on the votes that may be missing. Set if the log has ever lost its tail (its
   * newest durable records) under this store ID. For a slot whose vote may be missing, the replica
   * does not count toward a phase 1 quorum. It counts again once the log has the slot's decided
   * value, or a vote at or above `lostTail.ballot`, which must not exceed the log's promise.
   */
  readonly lostTail?: VoteBounds | undefined;
  /** Describes how the store writes, for display: for example `file, O_DSYNC, writer thread`. */
  readonly mode: string;
}

/** The value of a slot: its decided value if the log holds one, otherwise its newest vote. */
export interface StoredValue {
  readonly slot: Slot;
  /** The ballot of the vote; undefined for a decided value. */
  readonly ballot: Ballot | undefined;
  readonly value: Value;
}

/**
 * Durable storage for one replica's promises, votes and decided values. Several stores may share a
 * file or device. All calls come from one thread.
 *
 * A factory's `open` must take an exclusive lock, or else reject with RSL_STORAGE_LOCKED. It must
 * refuse a store of another group or replica with RSL_WRONG_STORE, and leave that store intact.
 * After a crash it must erase a torn write, but must never treat corruption as a torn write.
 *
 * A store must also detect the loss of its newest records, as when a file is zeroed, truncated or
 * deleted. To do so, it notes in a separate place where its durable records end, shortly after each
 * append and on `close`. If records are missing, `open` must do one of the following:
 *
 * - Reject with RSL_LOG_CORRUPT.
 * - Durably set `LogInfo.lostTail`. Also use a separately stored copy to restore `position`,
 *   `firstSlot`, and the records listed under `truncate`, including the promise. The repair must
 *   not raise `position` above that copy, or peers would miss the loss of even newer appends.
 *
 * Never restore a lost `decided-through` record. Suppose that the replica voted for A and later for
 * B in slot 7, and B was decided. If the vote for B is lost, "decided through 7" would select A.
 *
 * An `outcomes` record is kept until its `slot` is truncated, and must not occupy space forever
 * after that. Several may have the same `slot`, which may already be truncated when they are
 * appended. They have no effect on `read` or `lastSlot`. They are advisory: if the bytes of one are
 * corrupt or torn, the store drops that record alone, reports no damage, and opens normally.
 *
 * `@rsl/testing` tests these requirements, but does not simulate a crash between writes.
 */
export interface LogStore {
  /**
   * Visits, in append order, every record except those of slots below `firstSlot`. The newest
   * record of a slot wins. Called once, before any other method. Must stream the log rather than
   * load it whole. A value's bytes are valid only during `visit`. May also visit additional
   * `promise` records, of ballots that are already promised.
   *
   * Visits every `outcomes` record whose `slot` is at least `firstSlot`, and may visit older ones.
   * These records may come in any order and more than once, and `visit` may keep their bytes.
   */
  recover(visit: (record: LogRecord) => void): Promise<LogInfo>;
  /**
   * Appends all of `records` or none. The caller must not modify their values afterwards. `done` is
   * called once the records are durable, in call order and never synchronously. An empty append
   * waits for all earlier appends.
   *
   * RSL_STORAGE_FAILED is permanent: every later append fails with the same error. RSL_STORAGE_FULL
   * is temporary: nothing from the failed append is stored, and the appends queued behind it fail
   * too. Once `done` has reported that error, new appends are attempted normally.
   */
  append(records: readonly LogRecord[], done: (error?: RslError) => void): void;
  /**
   * Tests the device with a durable write that takes the same path as an append, so that an idle
   * replica notices a disk that hangs or fails. Calls `done` once the write is durable, and never
   * synchronously. An append that completes after the call may serve as that write. Only with
   * `mayReuseWrite`, stores that share a device may also report the outcome of a write that has
   * just completed, provided that no other write is pending.
   *
   * The replica probes an idle log about every 2 s, one probe at a time. A probe must not change
   * the records, `position` or the space in use, and a crash during it must not affect recovery.
   * RSL_STORAGE_FAILED is permanent, as for `append`. RSL_STORAGE_FULL means that the device has no
   * space even for an overwrite, as on a full copy-on-write volume, and does not affect appends.
   *
   * If a log omits this method, a hung disk is noticed only at the next append.
   */
  probe?(done: (error?: RslError) => void, mayReuseWrite?: boolean): void;
  /**
   * Lets the replica tell a slow log from a hung one. `steps` changes whenever the log completes
   * I/O that an append may wait for, such as a part of a preallocation, or retries such I/O.
   * It must not change while a write hangs. `isPending` is true while a write of bounded size is in
   * progress, including the log's own. Must be cheap, and must also work during `close`.
   *
   * If a log omits this method, only a completed append or probe counts as progress.
   */
  ioProgress?(): { readonly steps: number; readonly isPending: boolean };
  /**
   * Returns the newest values of the slots `from` … `to`, stopping before the first slot that is
   * not stored. Returns at most `bytesMax` bytes of values, but at least one value if `from` is
   * stored. Reflects every append whose `done` has been called. Rejects with RSL_LOG_TRUNCATED if
   * `from` is below `firstSlot`, or with RSL_LOG_CORRUPT if a value fails its checksum. The caller
   * may keep the values, so the store must not reuse their bytes.
   */
  read(from: Slot, to: Slot, bytesMax: number): Promise<readonly StoredValue[]>;
  /**
   * Completes earlier appends, then assigns a new store ID and resolves once the ID is durable.
   * From then on, `recover` and `read` omit the old promises and undecided votes. Other records
   * survive. Called only at startup (after `recover`, before any append) or just before `close`.
   */
  changeStoreId(): Promise<StoreId>;
  /**
   * Discards the slots below `before`, in constant time; `firstSlot` never decreases. Retains:
   *
   * - Promises. A vote also counts as a promise of its ballot, even after the vote is discarded.
   * - The `lease` record with the longest duration.
   * - The newest `configuration`, `creation`, `start`, `store-versions`, `skipped-slots`,
   *   `divergence` and `decided-through` records.
   *
   * `info` and `read` reflect the truncation at once, even if appends are in progress.
   *
   * The truncation must become durable before or with the next append. Otherwise, after a crash, a
   * `decided-through` record could refer to slots that are neither stored nor truncated.
   */
  truncate(before: Slot): void;
  /**
   * Asks the log to leave `bytes` free on `volume` (see `SnapshotFootprint`) for snapshots, and to
   * exclude that space from `bytesFree`. Replaces the previous request. Has no effect on a log that
   * is on another volume. A log may omit this method if it has a fixed size or shares no volume
   * with snapshots.
   */
  leaveSpaceForSnapshots?(volume: string, bytes: number): void;
  /**
   * Returns the last slot that may be lost because a file was deleted or a page went bad, or 0,
   * and starts another check in the background. The replica calls it about once a second, and
   * saves a snapshot that covers the slot. A log that cannot open even then may omit it.
   */
  pollLostThrough?(): Slot;
  /**
   * True if `store` is the ID of an earlier log of this replica that was discarded on purpose, as
   * opposed to lost. A replica without a group then does not join a group that lists `store`, so
   * that a deleted group cannot take over its replacement. A log that cannot be deleted omits this.
   */
  hasDiscardedStore?(store: StoreId): boolean;
  /** Returns the current state, counting only the appends that are durable. */
  info(): LogInfo;
  /** Waits for all appends and probes, then releases the lock. Idempotent. */
  close(): Promise<void>;
}
