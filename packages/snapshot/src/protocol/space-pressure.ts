/**
 * Derives from the log's free space when a snapshot must be saved, and how much of the log can be
 * retained. *Room* is the free space beyond the reserve for elections. There are three levels:
 *   - `short`: the room has halved since space was last requested here.
 *   - `critical`: the room is less than half of the reserve.
 *   - `full`: there is no room, so commands are refused.
 *
 * Only the reported free space is used, so it does not matter what limits the log: a volume that
 * others fill too, a quota or a fixed size.
 */
import type { LayerContext } from '@rsl/core/protocol';
import type { SnapshotResponse } from '../messages.ts';
import type { SnapshotOutbox } from './snapshot-outbox.ts';

type Footprint = Extract<SnapshotResponse, { readonly kind: 'footprint' }>;

/** What the next snapshot must cover. */
export interface Unsaved {
  /** The slots that were executed after the newest snapshot, and the size of their values. */
  readonly slots: number;
  readonly bytes: number;
  /** What is left to download of a snapshot that this replica needs. Otherwise 0. */
  readonly downloadBytes: number;
  /** False between the attempts of that download. */
  readonly isDownloading: boolean;
}

/** A log may pad each slot to a disk block. */
const slotOverheadBytesMax = 4_096;
/** How often a save is requested again while the log stays full. */
const repeatIntervalMs = 1_000;
/** The space that is left for the next snapshot is a multiple of this, and at least this much. */
const headroomStepBytes = 1024 * 1024;

export class SpacePressure {
  readonly #context: Pick<LayerContext, 'limits' | 'logUsage'>;
  /** The most room since the last request. */
  #peakRoomBytes = 0;
  #requestedAtMs = -Infinity;
  #wasCritical = false;
  #isFull = false;
  #footprint: Footprint | undefined;
  #headroomBytes = 0;
  /** The part of the next snapshot's space that the log may use, so that data can be deleted. */
  #lentBytes = 0;
  /** True from a write that did not fit the store until the next snapshot. */
  #wasStoreFull = false;
  /** The digest of the snapshot that was last read and found intact. */
  verifiedDigest: string | undefined;

  constructor(context: Pick<LayerContext, 'limits' | 'logUsage'>) {
    this.#context = context;
  }

  get isCritical(): boolean {
    return this.#roomBytes < this.#context.limits.logReserveBytes / 2;
  }

  /** How many old slots take half as much space as there is room. The log holds `slotCount`. */
  retainableSlots(slotCount: number): number {
    if (this.isCritical) return 0;
    const { bytesUsed } = this.#context.logUsage();
    const budgetBytes = this.#roomBytes / 2;
    return bytesUsed <= budgetBytes ? Infinity : Math.floor((slotCount * budgetBytes) / bytesUsed);
  }

  /** Asks the snapshot service to make room if that is needed, and then returns true. */
  onTick(unsaved: Unsaved, nowMs: number, out: SnapshotOutbox): boolean {
    this.#updateHeadroom(unsaved, out);
    const { isCritical } = this;
    const roomBytes = this.#roomBytes;
    const [wasCritical, wasFull] = [this.#wasCritical, this.#isFull];
    this.#wasCritical = isCritical;
    // A replica that refuses commands resumes only with a quarter of the reserve as room.
    this.#isFull = roomBytes < (wasFull ? this.#context.limits.logReserveBytes / 4 : 1);
    this.#peakRoomBytes = Math.max(this.#peakRoomBytes, roomBytes);
    const isDue = this.#isFull
      ? !wasFull || nowMs - this.#requestedAtMs >= repeatIntervalMs
      : roomBytes < this.#peakRoomBytes / 2 || (isCritical && !wasCritical);
    if (!isDue) return false;
    this.#peakRoomBytes = roomBytes;
    this.#requestedAtMs = nowMs;
    const level = this.#isFull ? 'full' : isCritical ? 'critical' : 'short';
    // Snapshots take room too. If that alone caused a save, each save would cause the next one.
    const freesEnough = unsaved.bytes + unsaved.slots * slotOverheadBytesMax >= roomBytes / 4;
    // A download frees the whole log, and a save would compete with it for space.
    const shouldSave = (this.#isFull || freesEnough) && !unsaved.isDownloading;
    out.toApplication({ kind: 'space-needed', level, shouldSave });
    return true;
  }

  onFootprint(footprint: Footprint): void {
    this.#footprint = footprint;
  }

  /**
   * If the log is full although everything is saved, the state itself fills the volume. Commands
   * that delete data look like any others, so the room for them is opened only on request. A later
   * snapshot still fits, because the log can give up half of its reserve.
   */
  onSavedOnRequest(): void {
    this.#wasStoreFull = false;
    if (this.#isFull) this.#lentBytes = this.#context.limits.logReserveBytes / 2;
  }

  /** The estimate of the snapshot may be too low, so the log gives up half of its reserve. */
  onStoreFull(): void {
    this.#lentBytes = 0;
    this.#wasStoreFull = true;
  }

  onNewSnapshot(): void {
    this.#wasStoreFull = false;
  }

  /**
   * Keeps the log from taking the space that the next snapshot needs, in case they share a volume.
   * That snapshot is assumed to exceed the newest one by at most the size of the later commands.
   */
  #updateHeadroom(unsaved: Unsaved, out: SnapshotOutbox): void {
    if (this.#footprint === undefined) return;
    const { draftBytes, newestBytes, volume } = this.#footprint;
    if (this.#roomBytes > 2 * this.#lentBytes) this.#lentBytes = 0;
    const saveBytes = Math.max(0, newestBytes + unsaved.bytes - draftBytes - this.#lentBytes);
    const extraBytes = this.#wasStoreFull ? this.#context.limits.logReserveBytes / 2 : 0;
    const neededBytes =
      extraBytes + (unsaved.downloadBytes > 0 ? unsaved.downloadBytes : saveBytes);
    const bytes = (1 + Math.round(neededBytes / headroomStepBytes)) * headroomStepBytes;
    if (bytes === this.#headroomBytes) return;
    this.#headroomBytes = bytes;
    out.add({ kind: 'leave-free', volume, bytes });
  }

  get #roomBytes(): number {
    const { limits, logUsage } = this.#context;
    return Math.max(0, logUsage().bytesFree - limits.logReserveBytes);
  }
}
