/**
 * Measures the work of commands in *steps*, which depend only on the state and the arguments, so
 * that all replicas refuse the same commands. A step is about the work of replying with one short
 * list item. A change to these numbers needs a new application version.
 */
import type { ReadonlyEntry } from './entry.ts';
import { LargeHash, LargeSet } from './large-collections.ts';
import type { List } from './list.ts';

export const workLimits = {
  /** For one command or transaction. Also the work that a `WorkMeter` allows in one burst. */
  stepsMax: 4_000_000,
  /** For the replies of one bundle. The result holds 64 MiB, which leaves room for short ones. */
  replyBytesMax: 60 * 1024 * 1024,
  /** The rate at which a `WorkMeter` allows work. */
  stepsPerMs: 2_000,
  /** Each slot also allows this much, because replicated time stands still if it is ahead. */
  stepsPerSlot: 4_096,
  /** A bundle may do this much work, plus a step for each of its bytes, without being metered. */
  freeStepsPerBundle: 256,
  /** Replicas compare a summary, instead of the replies, of a bundle that does more work. */
  comparedStepsMax: 4_096,
} as const;

export const bytesPerStep = 64;
/** A large hash or set sorts and looks up each item that it lists. */
const stepsPerLargeItem = 4;
/** The RESP header and line end of a string. */
const framingBytes = 16;

/** Adds up what a command would cost, apart from the work that is proportional to its arguments. */
export class Work {
  /** The sum of the estimates, in steps that are not for copying the reply. */
  itemSteps = 0;
  replyBytes = 0;
  /** The most that the keyspace can grow, in the bytes of `memoryModel`. */
  growthBytes = 0;
  /** The list items that the estimate itself has visited. */
  scannedItems = 0;
  #stepsAvailable = 0;

  get steps(): number {
    return this.itemSteps + Math.floor(this.replyBytes / bytesPerStep);
  }

  /** Work beyond `stepsAvailable` will be refused, so its estimate may be too low. */
  reset(stepsAvailable: number): this {
    this.itemSteps = this.replyBytes = this.growthBytes = this.scannedItems = 0;
    this.#stepsAvailable = stepsAvailable;
    return this;
  }

  /** Counts a reply of a stored value, if it is a string. */
  addString(value: unknown): void {
    if (typeof value === 'string') this.replyBytes += value.length + framingBytes;
  }

  /** Counts a reply of all items, if the entry is a hash or a set. */
  addAllItems(entry: ReadonlyEntry | undefined): void {
    if (entry === undefined) return;
    const { value } = entry;
    if (typeof value === 'string' || !('size' in value)) return;
    const isLarge = value instanceof LargeHash || value instanceof LargeSet;
    const stringsPerItem = 'get' in value ? 2 : 1;
    this.itemSteps += value.size * (stringsPerItem + (isLarge ? stepsPerLargeItem - 1 : 0));
    this.replyBytes += entry.itemTextBytes + value.size * stringsPerItem * framingBytes;
  }

  /** Counts a reply of `count` items from index `first`. They must exist. */
  addListItems(list: List, first: number, count: number): void {
    this.itemSteps += count;
    if (this.steps > this.#stepsAvailable) return;
    this.scannedItems += count;
    for (let i = first; i < first + count; i++) this.replyBytes += list.at(i).length + framingBytes;
  }
}

/** Limits the rate of work across commands, as a leaky bucket of `workLimits.stepsMax` steps. */
export class WorkMeter {
  /** The steps that were spent and have not drained yet. */
  steps = 0;

  get stepsAvailable(): number {
    return Math.max(0, workLimits.stepsMax - this.steps);
  }

  drain(steps: number): void {
    this.steps = Math.max(0, this.steps - steps);
  }
}
