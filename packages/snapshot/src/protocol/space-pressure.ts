/**
 * Derives from the log's free space when a snapshot must be saved, and how much of the log can be
 * retained. *Room* is the free space beyond the reserve for elections. There are three levels:
 *   - `short`: the room has halved since the last save that was requested here.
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
  /** The digest of the snapshot that was last read and found intact. */
  verifiedDigest: string | undefined;

  constructor(context: Pick<LayerContext, 'limits' | 'logUsage'>) {
    this.#context = context;
  }

  get isCritical(): boolean {
    return this.#roomBytes < this.#context.limits.logReserveBytes / 2;
  }

  /** How many old slots take half as much space as there is room. The log holds `slotCount`. */
  affordableSlots(slotCount: number): number {
    if (this.isCritical) return 0;
    const { bytesUsed } = this.#context.logUsage();
    const budgetBytes = this.#roomBytes / 2;
    return bytesUsed <= budgetBytes ? Infinity : Math.floor((slotCount * budgetBytes) / bytesUsed);
  }

  /** Requests a save if one is needed, and then returns true. */
  onTick(nowMs: number, out: SnapshotOutbox): boolean {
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
    out.toApplication({ kind: 'space-needed', level });
    return true;
  }

  onFootprint(footprint: Footprint): void {
    this.#footprint = footprint;
  }

  /**
   * Keeps the log from taking the space that the next snapshot needs, in case they share a volume.
   * That snapshot is assumed to exceed the newest one by at most the `unsavedBytes` of commands.
   */
  updateHeadroom(unsavedBytes: number, out: SnapshotOutbox): void {
    if (this.#footprint === undefined) return;
    const { draftBytes, newestBytes, volume } = this.#footprint;
    const neededBytes = Math.max(0, newestBytes + unsavedBytes - draftBytes);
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
