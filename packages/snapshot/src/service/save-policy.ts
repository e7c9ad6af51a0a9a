/**
 * Decides when a snapshot is due. Intervals are measured in slots, in bytes, in execution time (how
 * long the state machine has worked), and in leader time (how long the group has had a leader).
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
  'everyBytes' | 'everyExecutionMs' | 'everyMs' | 'everySlots' | 'followersOnly'
>;

/**
 * The interval of execution time is at least this many times the duration of a save. Otherwise a
 * busy replica with a large state would save continuously.
 */
const executionPerSaveMin = 4;
/**
 * One slow save multiplies that interval by at most this factor, because the process may only have
 * been paused during the save.
 */
const intervalGrowthMax = 8;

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

/**
 * Fires when an amount that each member counts for itself, bytes or execution time, has reached the
 * interval since the last save.
 */
class AmountTrigger {
  interval: number;
  #amount = 0;
  /** Only the first interval needs staggering, because later ones count from the last save. */
  #firstIntervalShare = 1;
  #isFirstInterval = true;

  constructor(interval: number) {
    this.interval = interval;
  }

  stagger(index: number, memberCount: number): void {
    this.#firstIntervalShare = (index + 1) / memberCount;
  }

  add(amount: number): void {
    this.#amount += amount;
  }

  onSaved(): void {
    // Stay in the first interval if nothing has executed yet, as when loading at startup.
    if (this.#amount > 0) this.#isFirstInterval = false;
    this.#amount = 0;
  }

  staggerAgain(): void {
    this.#isFirstInterval = true;
  }

  get isDue(): boolean {
    const share = this.#isFirstInterval ? this.#firstIntervalShare : 1;
    return this.interval > 0 && this.#amount >= this.interval * share;
  }
}

export class SavePolicy {
  readonly #options: SavePolicyOptions;
  readonly #slotTrigger: IntervalTrigger;
  readonly #timeTrigger: IntervalTrigger;
  readonly #byteTrigger: AmountTrigger;
  readonly #executionTrigger: AmountTrigger;
  /** The state machine's total execution time, as of the last executed slot. */
  #executionMs = 0;
  #memberCount = 1;
  #isLeader = false;
  #isPaused = false;
  /** The last save failed, or its snapshot was lost or corrupt. */
  #isSnapshotMissing = false;
  #isNeededByPeer = false;
  #isSpaceNeeded = false;
  /**
   * True from the loss of the newest snapshot until a save succeeds. The log may rely on that
   * snapshot, so `followersOnly` does not delay its replacement.
   */
  isNewestLost = false;

  constructor(options: SavePolicyOptions) {
    this.#options = options;
    this.#slotTrigger = new IntervalTrigger(options.everySlots);
    this.#timeTrigger = new IntervalTrigger(options.everyMs);
    this.#slotTrigger.onSaved(/* slot */ 0);
    this.#byteTrigger = new AmountTrigger(options.everyBytes);
    this.#executionTrigger = new AmountTrigger(options.everyExecutionMs);
  }

  /** Offsets this member's saves by `index / memberCount` of an interval. */
  stagger(index: number, memberCount: number): void {
    requires(
      () => index >= 0 && index < memberCount,
      'policy-1: the member index is within the member count',
    );
    this.#memberCount = memberCount;
    this.#slotTrigger.stagger(index, memberCount);
    this.#timeTrigger.stagger(index, memberCount);
    this.#byteTrigger.stagger(index, memberCount);
    this.#executionTrigger.stagger(index, memberCount);
  }

  setLeader(isLeader: boolean): void {
    this.#isLeader = isLeader;
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
  }

  /** `bytes` is the size of this slot, and the two times are running totals. */
  onExecuted(slot: Slot, bytes: number, leaderTimeMs: number, executionMs: number): void {
    this.#slotTrigger.advance(slot);
    this.#timeTrigger.advance(leaderTimeMs);
    this.#byteTrigger.add(bytes);
    this.#executionTrigger.add(executionMs - this.#executionMs);
    this.#executionMs = executionMs;
  }

  /** Adapts the interval of execution time to how long a save, a download or a load has taken. */
  onSnapshotDuration(ms: number): void {
    const trigger = this.#executionTrigger;
    const affordableMs = Math.min(executionPerSaveMin * ms, intervalGrowthMax * trigger.interval);
    trigger.interval = Math.max(this.#options.everyExecutionMs, affordableMs);
  }

  /** Called when a save starts, and when a snapshot is loaded. */
  restartIntervals(slot: Slot, leaderTimeMs: number): void {
    this.#slotTrigger.onSaved(slot);
    this.#timeTrigger.onSaved(leaderTimeMs);
    this.#byteTrigger.onSaved();
    this.#executionTrigger.onSaved();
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
    this.#byteTrigger.staggerAgain();
    this.#executionTrigger.staggerAgain();
  }

  markSnapshotMissing(): void {
    this.#isSnapshotMissing = true;
  }

  /**
   * Forces a save because a peer needs a snapshot. Ignores a pause and `followersOnly`, since this
   * may be the only replica with a recent enough state.
   */
  markNeededByPeer(): void {
    this.#isNeededByPeer = true;
  }

  get isNeededByPeer(): boolean {
    return this.#isNeededByPeer;
  }

  /** Forces a save because the log is filling up. Ignores `followersOnly` and the intervals. */
  markSpaceNeeded(): void {
    this.#isSpaceNeeded = true;
  }

  get isSpaceNeeded(): boolean {
    return this.#isSpaceNeeded;
  }

  /** True if a restart would spend too long replaying the slots since the last save. */
  get isReplayTooLong(): boolean {
    return this.#executionTrigger.isDue;
  }

  get isDue(): boolean {
    if (this.#isNeededByPeer) return true;
    if (this.#isPaused) return false;
    if (this.isNewestLost && this.#isSnapshotMissing) return true;
    if (this.#isSpaceNeeded) return true;
    if (this.#leavesSavesToFollowers()) return false;
    if (this.#isSnapshotMissing) return true;
    if (this.#slotTrigger.isDue || this.#timeTrigger.isDue) return true;
    return this.#byteTrigger.isDue || this.isReplayTooLong;
  }

  /** True if this leader should shorten its replay by downloading a follower's snapshot. */
  get isDownloadDue(): boolean {
    return this.#leavesSavesToFollowers() && !this.#isPaused && this.isReplayTooLong;
  }

  onDownloadStarted(): void {
    this.#executionTrigger.onSaved();
  }

  #leavesSavesToFollowers(): boolean {
    return this.#options.followersOnly && this.#isLeader && this.#memberCount > 1;
  }
}
