/**
 * Uses the log's free space to decide when to save a snapshot and how much of the log to retain.
 *
 * - The *reserve* (`logReserveBytes`) is log space that is kept free for elections.
 * - The *room* is the log's free space beyond the reserve.
 * - The *snapshot space* is disk space that the log leaves free for the next snapshot.
 *
 * As the room shrinks, the snapshot service is sent a `space-needed` request with a level:
 *
 * - `short`: the room is less than half of its peak. Each request resets the peak.
 * - `critical`: the room is less than half of the reserve.
 * - `full`: there is no room, so commands are refused.
 */
import type { WrapperContext } from '@rsl/core/protocol';
import type { SnapshotResponse } from '../messages.ts';
import type { SnapshotOutbox } from './snapshot-outbox.ts';

/** The disk usage of the snapshot store. */
type Footprint = Extract<SnapshotResponse, { readonly kind: 'footprint' }>;

/** The data that is not yet in a local snapshot. */
export interface Unsaved {
  /** The number of slots executed since the newest snapshot. */
  readonly slots: number;
  /** The total size of those slots. */
  readonly bytes: number;
  /** The bytes still to download from a peer's snapshot, or 0 if no snapshot is needed. */
  readonly downloadBytes: number;
  /** True while that download is running. False while it waits to retry. */
  readonly isDownloading: boolean;
}

/** An upper bound on the log's overhead per slot: padding to a full disk block. */
const slotOverheadBytesMax = 4_096;
/** How often a save is requested again while the log stays full. */
const repeatIntervalMs = 1_000;
/** The snapshot space is a nonzero multiple of this size. */
const snapshotSpaceUnitBytes = 1024 * 1024;

export class SpacePressure {
  readonly #context: Pick<WrapperContext, 'limits' | 'logUsage'>;
  /** The largest amount of room seen since the last `space-needed` request. */
  #peakRoomBytes = 0;
  #requestedAtMs = -Infinity;
  #wasCritical = false;
  #isFull = false;
  #footprint: Footprint | undefined;
  #snapshotSpaceBytes = 0;
  /** The snapshot space lent to a full log, so that users can run commands that delete data. */
  #lentBytes = 0;
  /** True if a snapshot write failed for lack of space, and no snapshot has succeeded since. */
  #wasSnapshotStoreFull = false;
  /** The digest of the last snapshot whose stored content was checked and found intact. */
  verifiedDigest: string | undefined;

  constructor(context: Pick<WrapperContext, 'limits' | 'logUsage'>) {
    this.#context = context;
  }

  /** True if the log had no room at the last tick. */
  get isFull(): boolean {
    return this.#isFull;
  }

  get isCritical(): boolean {
    return this.#roomBytes < this.#context.limits.logReserveBytes / 2;
  }

  /**
   * Estimates how many old slots the log may retain: as many as fit in half of the room.
   * `slotCount` is the number of slots now in the log.
   */
  estimateRetainableSlots(slotCount: number): number {
    if (this.isCritical) return 0;
    const { bytesUsed } = this.#context.logUsage();
    const budgetBytes = this.#roomBytes / 2;
    return bytesUsed <= budgetBytes ? Infinity : Math.floor((slotCount * budgetBytes) / bytesUsed);
  }

  /** Asks the snapshot service to free space if necessary. Returns true if it sent a request. */
  onTick(unsaved: Unsaved, nowMs: number, out: SnapshotOutbox): boolean {
    this.#updateSnapshotSpace(unsaved, out);
    const { isCritical } = this;
    const roomBytes = this.#roomBytes;
    const [wasCritical, wasFull] = [this.#wasCritical, this.#isFull];
    this.#wasCritical = isCritical;
    // Once full, the log counts as full until its room reaches a quarter of the reserve. Only then
    // does the replica accept commands again.
    const roomBytesMin = wasFull ? this.#context.limits.logReserveBytes / 4 : 1;
    this.#isFull = roomBytes < roomBytesMin;
    this.#peakRoomBytes = Math.max(this.#peakRoomBytes, roomBytes);
    const isDue = this.#isFull
      ? !wasFull || nowMs - this.#requestedAtMs >= repeatIntervalMs
      : roomBytes < this.#peakRoomBytes / 2 || (isCritical && !wasCritical);
    if (!isDue) return false;
    this.#peakRoomBytes = roomBytes;
    this.#requestedAtMs = nowMs;
    const level = this.#isFull ? 'full' : isCritical ? 'critical' : 'short';
    // Save only if truncating the log afterwards could increase the room by a quarter. If snapshots
    // are on the log's volume, a save uses up room, so saves that free little could trigger each
    // other.
    const freesEnough = unsaved.bytes + unsaved.slots * slotOverheadBytesMax >= roomBytes / 4;
    // Do not save during a download. The save would compete with it for space, and the downloaded
    // snapshot will allow the whole log to be truncated anyway.
    const shouldSave = (this.#isFull || freesEnough) && !unsaved.isDownloading;
    out.sendToApplication({ kind: 'space-needed', level, shouldSave });
    return true;
  }

  onFootprint(footprint: Footprint): void {
    this.#footprint = footprint;
  }

  /**
   * Called after the user's `saveNow` succeeds. If the log is still full, lends it some of the
   * snapshot space, so that the user can run commands that delete data. Automatic saves lend
   * nothing, because ordinary commands would use up the loan.
   */
  onManualSaveDone(): void {
    this.#wasSnapshotStoreFull = false;
    if (this.#isFull) this.#lentBytes = this.#context.limits.logReserveBytes / 2;
  }

  /**
   * Called when a snapshot did not fit. Takes back any space lent to the log, and adds half of the
   * reserve to the snapshot space, in case the snapshot's size was underestimated.
   */
  onStoreFull(): void {
    this.#lentBytes = 0;
    this.#wasSnapshotStoreFull = true;
  }

  onNewSnapshot(): void {
    this.#wasSnapshotStoreFull = false;
  }

  /**
   * Tells the log how much space to leave for the next snapshot, in case they share a volume. The
   * estimate is the size of the newest snapshot plus the size of the commands executed since then.
   */
  #updateSnapshotSpace(unsaved: Unsaved, out: SnapshotOutbox): void {
    if (this.#footprint === undefined) return;
    // `draftBytes` is the part of the next snapshot that is already on disk.
    const { draftBytes, newestBytes, volume } = this.#footprint;
    const canRepayLoan = this.#roomBytes > 2 * this.#lentBytes;
    if (canRepayLoan) this.#lentBytes = 0;
    const saveBytes = Math.max(0, newestBytes + unsaved.bytes - draftBytes - this.#lentBytes);
    const extraBytes = this.#wasSnapshotStoreFull ? this.#context.limits.logReserveBytes / 2 : 0;
    const neededBytes =
      extraBytes + (unsaved.downloadBytes > 0 ? unsaved.downloadBytes : saveBytes);
    const bytes = (1 + Math.round(neededBytes / snapshotSpaceUnitBytes)) * snapshotSpaceUnitBytes;
    if (bytes === this.#snapshotSpaceBytes) return;
    this.#snapshotSpaceBytes = bytes;
    out.add({ kind: 'leave-space-for-snapshots', volume, bytes });
  }

  get #roomBytes(): number {
    const { limits, logUsage } = this.#context;
    return Math.max(0, logUsage().bytesFree - limits.logReserveBytes);
  }
}
