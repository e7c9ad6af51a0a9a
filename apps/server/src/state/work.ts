/**
 * Measures the work of commands in *steps*, so that costly commands can be refused. A step is
 * roughly the work of replying with one short list item. Step counts depend only on the state and
 * the arguments, so all replicas refuse the same commands. Changing the numbers in this file
 * requires a new `applicationVersion`.
 */
import type { ReadonlyEntry } from './entry.ts';
import type { List } from './list.ts';
import { isString } from './paged-string.ts';

export const workLimits = {
  /**
   * The limit for one command or transaction, and the largest burst that a `WorkMeter` allows. This
   * work can block the event loop for an election timeout, so the executor first warns the replica.
   */
  stepsMax: 1_500_000,
  /**
   * The limit for one read. Only the server that replies runs a read, and the followers would take
   * a long pause of the leader for a failure. So this work must take well under the default
   * election timeout. A transaction or query that bypasses the log counts as one read. In the log,
   * the leader contacts its followers between costly commands.
   */
  readStepsMax: 1_000_000,
  /**
   * The limit on the total reply size of one *bundle*, a group of commands that are executed
   * together. It leaves room for the longest allowed string.
   */
  replyBytesMax: 40 * 1024 * 1024,
  /**
   * Replaces `replyBytesMax` for a bundle of a session. The session's client could not receive a
   * result above 8 MiB, and could not receive one above 4 MiB again after a retry.
   */
  sessionReplyBytesMax: 4_000_000,
  /** The sustained rate of work that is allowed for replicated commands. */
  stepsPerMs: 2_000,
  /**
   * An extra allowance for each slot, so that commands can run even if many slots have the same
   * timestamp.
   */
  stepsPerSlot: 4_096,
  /** The most steps that a command can take and still count as cheap. */
  cheapStepsMax: 256,
  /** The burst size and rate of the separate budget for cheap replicated commands. */
  cheapBurstStepsMax: 400_000,
  cheapStepsPerMs: 20_000,
  /**
   * Replicas compare replies to detect divergence. For a bundle of more steps than this, they
   * compare a short summary instead, so that not every replica has to build the replies.
   */
  comparedStepsMax: 4_096,
} as const;

/**
 * The steps that one slot may spend on each kind of work for which no command can be refused:
 * removing expired keys, checking blocked commands, and counting the patterns that a message
 * matches. They follow the slot's size and the time since the last slot, so that a burst of small
 * slots does not multiply them.
 */
export const backgroundStepsOf = (elapsedMs: number, slotBytes: number): number =>
  Math.min(200_000, workLimits.stepsPerSlot + 4_000 * elapsedMs + 4 * slotBytes);

/**
 * Why a command, script or transaction was refused or stopped:
 * - `memory`: the keyspace is full.
 * - `too-costly`: it exceeds a limit on its own.
 * - `busy`: earlier commands have used too much of the budget. A retry may succeed.
 */
export type Refusal = 'memory' | 'too-costly' | 'busy';

/** Replying with this many bytes costs one step. */
export const bytesPerStep = 64;
/** The bytes charged for a string's RESP header and line ending. */
export const framingBytes = 16;

/** The estimated cost of a command, excluding work proportional to the size of its arguments. */
export class Work {
  /** The estimated steps, excluding the steps for copying the reply. */
  itemSteps = 0;
  replyBytes = 0;
  /** The most that the keyspace can grow, in bytes as counted by `memoryModel`. */
  growthBytes = 0;
  /**
   * Further growth, by commands that consumers need in order to empty a stream. It is allowed while
   * memory is full, up to the hard limit.
   */
  drainingGrowthBytes = 0;
  /** The steps spent on computing the estimate. Refused work is charged only these steps. */
  estimationSteps = 0;
  /** The number of commands whose estimate has shown that they will fail. */
  failureCount = 0;
  #stepsAvailable = 0;

  get steps(): number {
    return this.itemSteps + Math.floor(this.replyBytes / bytesPerStep);
  }

  /** The steps that can still be added before the work is refused. Negative if over the limit. */
  get stepsLeft(): number {
    return this.#stepsAvailable - this.steps;
  }

  /**
   * Starts a new estimate. Work that exceeds `stepsAvailable` will be refused anyway, so estimators
   * may stop counting at that point.
   */
  reset(stepsAvailable: number): this {
    this.itemSteps = this.replyBytes = this.growthBytes = this.estimationSteps = 0;
    this.failureCount = this.drainingGrowthBytes = 0;
    this.#stepsAvailable = stepsAvailable;
    return this;
  }

  /** Adds the cost of replying with `value`, if it is a string. */
  addString(value: unknown): void {
    if (isString(value)) this.replyBytes += value.length + framingBytes;
  }

  /** Adds the cost of replying with all items, if the entry is a hash or a set. */
  addAllItems(entry: ReadonlyEntry | undefined): void {
    if (entry === undefined) return;
    const { value } = entry;
    if (typeof value === 'string' || !('size' in value)) return;
    const { itemTextBytes } = entry;
    const stringCount = value.type === 'set' ? value.size : 2 * value.size;
    this.itemSteps += stringCount;
    this.replyBytes += itemTextBytes + stringCount * framingBytes;
  }

  /** Adds the cost of replying with `count` items from index `first`. The items must exist. */
  addListItems(list: List, first: number, count: number): void {
    this.itemSteps += count;
    if (this.steps > this.#stepsAvailable) return;
    this.estimationSteps += count;
    for (let i = first; i < first + count; i++) this.replyBytes += list.at(i).length + framingBytes;
  }
}

/** Limits the rate of work across commands, with leaky buckets. */
export class WorkMeter {
  /** The level of the main bucket. Work raises it, and `drain` lowers it over time. */
  steps = 0;
  /** The level of the separate bucket for cheap commands. */
  cheapSteps = 0;

  get stepsAvailable(): number {
    return Math.max(0, workLimits.stepsMax - this.steps);
  }

  drain(steps: number, cheapSteps: number): void {
    this.steps = Math.max(0, this.steps - steps);
    this.cheapSteps = Math.max(0, this.cheapSteps - cheapSteps);
  }
}
