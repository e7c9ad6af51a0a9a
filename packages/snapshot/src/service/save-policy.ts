/**
 * Decides when a snapshot is due. Intervals are measured in slots, in bytes, and in leader time
 * (how long the group has had a leader).
 *
 * Saves are staggered, so that the members do not all save at once. With three members and
 * `everySlots: 300`, one saves at slots 100, 400, …, another at 200, 500, …, and the third at 300,
 * 600, ….
 */
import { ensures, requires } from '@rsl/contracts';
import type { Slot } from '@rsl/core';
import type { SaveOptions } from './save-options.ts';

export type SavePolicyOptions = Pick<
  SaveOptions,
  'everyBytes' | 'everyMs' | 'everySlots' | 'followersOnly'
>;

/** Fires once per interval of a growing value: the slot number or the leader time. */
class IntervalTrigger {
  readonly #interval: number;
  #offset = 0;
  #valueAtLastSave: number | undefined;
  #current = 0;

  constructor(interval: number) {
    this.#interval = interval;
  }

  stagger(index: number, memberCount: number): void {
    this.#offset = Math.floor((this.#interval * index) / memberCount);
  }

  advance(value: number): void {
    this.#current = value;
    // If no save is known yet, count from the first value seen.
    this.#valueAtLastSave ??= value;
  }

  onSaved(value: number): void {
    this.#valueAtLastSave = value;
    this.#current = Math.max(this.#current, value);
  }

  /** An interval boundary has passed since the last save. */
  get isDue(): boolean {
    if (this.#interval === 0 || this.#valueAtLastSave === undefined) return false;
    return this.#periodOf(this.#current) > this.#periodOf(this.#valueAtLastSave);
  }

  #periodOf(value: number): number {
    return Math.floor((value - this.#offset) / this.#interval);
  }
}

export class SavePolicy {
  readonly #options: SavePolicyOptions;
  readonly #slotTrigger: IntervalTrigger;
  readonly #timeTrigger: IntervalTrigger;
  #bytesSinceSave = 0;
  #bytesThreshold: number;
  #isPastFirstByteInterval = false;
  #memberIndex = 0;
  #memberCount = 1;
  #isLeader = false;
  #isPaused = false;
  /** The last save failed, or its snapshot was lost or corrupt. */
  #isSnapshotMissing = false;
  #isNeededByPeer = false;
  #isSpaceNeeded = false;

  constructor(options: SavePolicyOptions) {
    this.#options = options;
    this.#slotTrigger = new IntervalTrigger(options.everySlots);
    this.#timeTrigger = new IntervalTrigger(options.everyMs);
    this.#slotTrigger.onSaved(/* slot */ 0);
    this.#bytesThreshold = options.everyBytes;
  }

  /** Offsets this member's saves by `index / memberCount` of an interval. */
  stagger(index: number, memberCount: number): void {
    requires(
      () => index >= 0 && index < memberCount,
      'policy-1: the member index is within the member count',
    );
    this.#memberIndex = index;
    this.#memberCount = memberCount;
    this.#slotTrigger.stagger(index, memberCount);
    this.#timeTrigger.stagger(index, memberCount);
    if (this.#isPastFirstByteInterval) return;
    // Only the first byte threshold needs staggering, because later ones count from the last save.
    this.#bytesThreshold = Math.ceil((this.#options.everyBytes * (index + 1)) / memberCount);
  }

  setLeader(isLeader: boolean): void {
    this.#isLeader = isLeader;
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
  }

  onExecuted(slot: Slot, bytes: number, leaderTimeMs: number): void {
    this.#slotTrigger.advance(slot);
    this.#timeTrigger.advance(leaderTimeMs);
    this.#bytesSinceSave += bytes;
  }

  /** Called when a save starts, and when a snapshot is loaded. */
  restartIntervals(slot: Slot, leaderTimeMs: number): void {
    this.#slotTrigger.onSaved(slot);
    this.#timeTrigger.onSaved(leaderTimeMs);
    // Keep the staggered threshold if nothing has executed yet, as when loading at startup.
    if (this.#bytesSinceSave > 0) {
      this.#isPastFirstByteInterval = true;
      this.#bytesThreshold = this.#options.everyBytes;
    }
    this.#bytesSinceSave = 0;
    this.#isSnapshotMissing = false;
    this.#isNeededByPeer = false;
    this.#isSpaceNeeded = false;
    ensures(() => !this.isDue, 'policy-2: nothing is due right after a save');
  }

  /**
   * Restarts and staggers the intervals after the state machine requests a snapshot. All members
   * save a requested snapshot at the same slot, so their next saves would otherwise coincide.
   */
  onRequestedSave(slot: Slot, leaderTimeMs: number): void {
    this.restartIntervals(slot, leaderTimeMs);
    this.#isPastFirstByteInterval = false;
    this.stagger(this.#memberIndex, this.#memberCount);
  }

  markSnapshotMissing(): void {
    this.#isSnapshotMissing = true;
  }

  /**
   * Forces a save because a peer needs a snapshot. Ignores `followersOnly`, since the leader may be
   * the only replica with a recent enough state.
   */
  markNeededByPeer(): void {
    this.#isNeededByPeer = true;
  }

  /** Forces a save because the log is filling up. Ignores `followersOnly` and the intervals. */
  markSpaceNeeded(): void {
    this.#isSpaceNeeded = true;
  }

  get isSpaceNeeded(): boolean {
    return this.#isSpaceNeeded;
  }

  get isDue(): boolean {
    if (this.#isPaused) return false;
    if (this.#isSpaceNeeded) return true;
    if (this.#isNeededByPeer) return true;
    const { everyBytes, followersOnly } = this.#options;
    if (followersOnly && this.#isLeader && this.#memberCount > 1) return false;
    if (this.#isSnapshotMissing) return true;
    if (this.#slotTrigger.isDue || this.#timeTrigger.isDue) return true;
    return everyBytes > 0 && this.#bytesSinceSave >= this.#bytesThreshold;
  }
}
