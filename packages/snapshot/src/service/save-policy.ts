/**
 * Decides when a snapshot is due. All members execute the same slots at the same group time, so
 * each is given a different offset within the interval, to avoid all of them saving at once.
 */
import { ensures, requires } from '@rsl/contracts';
import type { Slot } from '@rsl/core/protocol';
import type { SaveOptions } from './save-options.ts';

export type SavePolicyOptions = Pick<
  SaveOptions,
  'compareEverySlots' | 'everyBytes' | 'everyMs' | 'everySlots' | 'followersOnly'
>;

/** A periodic trigger on a value that advances identically on all members: slot or group time. */
class IntervalTrigger {
  readonly #interval: number;
  #offset = 0;
  #lastSaved: number | undefined;
  #current = 0;

  constructor(interval: number) {
    this.#interval = interval;
  }

  stagger(index: number, members: number): void {
    this.#offset = Math.floor((this.#interval * index) / members);
  }

  advance(value: number): void {
    this.#current = value;
    // The time of any earlier save is unknown, so count from the first value seen.
    this.#lastSaved ??= value;
  }

  onSaved(value: number): void {
    this.#lastSaved = value;
    this.#current = Math.max(this.#current, value);
  }

  /** An interval boundary has passed since the last save. */
  get isDue(): boolean {
    if (this.#interval === 0 || this.#lastSaved === undefined) return false;
    return this.#periodOf(this.#current) > this.#periodOf(this.#lastSaved);
  }

  #periodOf(value: number): number {
    return Math.floor((value - this.#offset) / this.#interval);
  }
}

export class SavePolicy {
  readonly #options: SavePolicyOptions;
  readonly #slots: IntervalTrigger;
  readonly #time: IntervalTrigger;
  #bytes = 0;
  #bytesMax: number;
  #hasSaved = false;
  #members = 1;
  #isLeader = false;
  #isPaused = false;
  #isAtComparison = false;
  /** The last save failed, or its snapshot was lost or corrupt. */
  #isMissing = false;
  #isNeeded = false;

  constructor(options: SavePolicyOptions) {
    this.#options = options;
    this.#slots = new IntervalTrigger(options.everySlots);
    this.#time = new IntervalTrigger(options.everyMs);
    this.#slots.onSaved(0);
    this.#bytesMax = options.everyBytes;
  }

  /** Offsets this member's saves by `index / members` of an interval. */
  stagger(index: number, members: number): void {
    requires(
      () => index >= 0 && index < members,
      'policy-1 the member index is within the member count',
    );
    this.#members = members;
    this.#slots.stagger(index, members);
    this.#time.stagger(index, members);
    if (this.#hasSaved) return;
    // Staggering the first save is enough, since the byte count grows equally on all members.
    this.#bytesMax = Math.ceil((this.#options.everyBytes * (index + 1)) / members);
  }

  setLeader(isLeader: boolean): void {
    this.#isLeader = isLeader;
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
  }

  onExecuted(slot: Slot, bytes: number, timeMs: number): void {
    this.#slots.advance(slot);
    this.#time.advance(timeMs);
    this.#bytes += bytes;
    this.#isAtComparison = this.isComparisonSlot(slot);
  }

  /** Every member that is not already saving saves at this slot, for divergence detection. */
  isComparisonSlot(slot: Slot): boolean {
    const { compareEverySlots: interval } = this.#options;
    return interval > 0 && slot % interval === 0;
  }

  /** A snapshot of this slot exists or is being saved. */
  onSaved(slot: Slot, timeMs: number): void {
    this.#slots.onSaved(slot);
    this.#time.onSaved(timeMs);
    if (this.#bytes > 0) {
      this.#hasSaved = true;
      this.#bytesMax = this.#options.everyBytes;
    }
    this.#bytes = 0;
    this.#isMissing = false;
    this.#isNeeded = false;
    this.#isAtComparison = false;
    ensures(() => !this.isDue, 'policy-2 nothing is due right after a save');
  }

  markMissing(): void {
    this.#isMissing = true;
  }

  /** Overrides `followersOnly`, since the leader may be the only replica that has the state. */
  markNeededByPeer(): void {
    this.#isNeeded = true;
  }

  get isDue(): boolean {
    if (this.#isPaused) return false;
    if (this.#isNeeded) return true;
    const { everyBytes, followersOnly } = this.#options;
    if (followersOnly && this.#isLeader && this.#members > 1) return false;
    if (this.#isMissing || this.#isAtComparison) return true;
    if (this.#slots.isDue || this.#time.isDue) return true;
    return everyBytes > 0 && this.#bytes >= this.#bytesMax;
  }
}
