/**
 * Measures the work of commands in *steps*, which depend only on the state and the arguments, so
 * that all replicas refuse the same commands. A step is about the work of replying with one short
 * list item. A change to these numbers needs a new application version.
 */
import type { ReadonlyEntry } from './entry.ts';
import type { List } from './list.ts';

export const workLimits = {
  /**
   * For one command or transaction, and for one burst of a `WorkMeter`. The event loop is blocked
   * meanwhile, so this work must take well under the default election timeout.
   */
  stepsMax: 1_500_000,
  /** For the replies of one bundle, which are copied several times. The longest string fits. */
  replyBytesMax: 40 * 1024 * 1024,
  /** The rate at which the log's `WorkMeter` allows work. */
  stepsPerMs: 2_000,
  /** Each slot also allows this much, because replicated time stops advancing if it is ahead. */
  stepsPerSlot: 4_096,
  /** A command of at most this many steps is *cheap*. */
  cheapStepsMax: 256,
  /**
   * Cheap commands in the log have a budget of their own. Its rate is above what a server can
   * execute, so that a steady load is slowed down by flow control instead of being refused.
   */
  cheapBurstStepsMax: 400_000,
  cheapStepsPerMs: 20_000,
  /** Replicas compare a summary, instead of the replies, of a bundle that does more work. */
  comparedStepsMax: 4_096,
} as const;

export const bytesPerStep = 64;
/** The RESP header and line end of a string. */
export const framingBytes = 16;

/** Adds up what a command would cost, apart from the work that is proportional to its arguments. */
export class Work {
  /** The sum of the estimates, in steps that are not for copying the reply. */
  itemSteps = 0;
  replyBytes = 0;
  /** The most that the keyspace can grow, in the bytes of `memoryModel`. */
  growthBytes = 0;
  /** The list items that the estimate itself has visited. */
  scannedItems = 0;
  /** The part of `steps` that is for the writes of a transaction. */
  writeSteps = 0;
  /** True if the work includes a script that the meter for scripts does not admit now. */
  isBusy = false;
  #stepsAvailable = 0;

  get steps(): number {
    return this.itemSteps + Math.floor(this.replyBytes / bytesPerStep);
  }

  /** The steps that can be added before the work is refused. Negative once it will be. */
  get stepsLeft(): number {
    return this.#stepsAvailable - this.steps;
  }

  /** Work beyond `stepsAvailable` will be refused, so its estimate may be too low. */
  reset(stepsAvailable: number): this {
    this.itemSteps = this.replyBytes = this.growthBytes = this.scannedItems = this.writeSteps = 0;
    this.isBusy = false;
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
    const { itemTextBytes } = entry;
    const stringCount = value.type === 'set' ? value.size : 2 * value.size;
    this.itemSteps += stringCount;
    this.replyBytes += itemTextBytes + stringCount * framingBytes;
  }

  /** Counts a reply of `count` items from index `first`. They must exist. */
  addListItems(list: List, first: number, count: number): void {
    this.itemSteps += count;
    if (this.steps > this.#stepsAvailable) return;
    this.scannedItems += count;
    for (let i = first; i < first + count; i++) this.replyBytes += list.at(i).length + framingBytes;
  }
}

/** Limits the rate of work across commands, with leaky buckets. */
export class WorkMeter {
  /** The steps that were spent and have not drained yet. */
  steps = 0;
  /** The same for the budget of cheap commands. */
  cheapSteps = 0;

  get stepsAvailable(): number {
    return Math.max(0, workLimits.stepsMax - this.steps);
  }

  drain(steps: number, cheapSteps = Infinity): void {
    this.steps = Math.max(0, this.steps - steps);
    this.cheapSteps = Math.max(0, this.cheapSteps - cheapSteps);
  }
}
