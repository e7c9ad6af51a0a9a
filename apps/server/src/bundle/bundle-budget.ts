/**
 * Decides from a cost estimate whether the next command or transaction of a bundle may execute. A
 * *bundle* is a list of Redis commands from one client. Work is measured in deterministic *steps*;
 * one step is about the cost of replying with one short list item.
 */
import { outOfMemory, overloaded } from '../state/error-messages.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { type Refusal, type Work, workLimits, WorkMeter } from '../state/work.ts';
import { LimitError } from '../state-commands/command.ts';

/** The room for replies that the bundles of one slot share. */
export interface ReplyRoom {
  bytes: number;
}

const unlimitedRoom: ReplyRoom = { bytes: Infinity };

export class BundleBudget {
  /** The work that the bundle has done so far. */
  steps = 0;
  /** An upper bound on the size of the bundle's replies so far. */
  #replyBytes = 0;
  #replyBytesMax = 0;
  #room = unlimitedRoom;
  /** The values of `steps` and `replyBytes` when the current command or transaction began. */
  #stepsBefore = 0;
  #replyBytesBefore = 0;
  /** The work of estimating the current command or transaction before it began. */
  #estimationSteps = 0;
  #freeStepsLeft = 0;
  #cheapStepsLeft = 0;
  #meter = new WorkMeter();
  readonly #mayOverdraw: boolean;

  /**
   * Normally a command starts only if the meter has enough steps for all of it. With `mayOverdraw`,
   * one step is enough. The meter can then exceed its limit, and later commands wait until it has
   * drained.
   */
  constructor({ mayOverdraw = false } = {}) {
    this.#mayOverdraw = mayOverdraw;
  }

  /**
   * Starts a new bundle. Its work is paid for from three allowances, in this order:
   *
   * 1. `cheapSteps`, only for commands of at most `workLimits.cheapStepsMax` steps.
   * 2. One free step for each byte of the bundle.
   * 3. `meter`, which is shared with other bundles.
   *
   * For example, a 1,000-step command in a 100-byte bundle costs `meter` 900 steps.
   */
  begin(
    meter: WorkMeter,
    bundleBytes: number,
    cheapSteps: number,
    replyBytesMax: number = workLimits.replyBytesMax,
    room = unlimitedRoom,
  ): void {
    this.steps = this.#stepsBefore = this.#estimationSteps = 0;
    this.#replyBytes = 0;
    this.#room = room;
    this.#replyBytesMax = replyBytesMax;
    this.#freeStepsLeft = bundleBytes;
    this.#cheapStepsLeft = cheapSteps;
    this.#meter = meter;
  }

  get stepsAvailable(): number {
    const { cheapStepsMax, stepsMax } = workLimits;
    if (this.#mayOverdraw && this.#meter.stepsAvailable > 0) return stepsMax;
    const meteredSteps = Math.min(stepsMax, this.#freeStepsLeft + this.#meter.stepsAvailable);
    return Math.max(meteredSteps, Math.min(cheapStepsMax, this.#cheapStepsLeft));
  }

  /** What the bundle's own limit leaves. The slot may have less room. */
  get replyBytesLeft(): number {
    return this.#replyBytesMax - this.#replyBytes;
  }

  /**
   * Starts a command or transaction, or throws LimitError if its estimate, `work`, is too high.
   * Refused work is still charged for the cost of estimating it.
   */
  checkStart(work: Work, keyspace: Keyspace, isRead: boolean): void {
    this.#stepsBefore = this.steps;
    this.#replyBytesBefore = this.#replyBytes;
    this.#estimationSteps = work.estimationSteps;
    // As in Redis, the write that first exceeds `bytesMax` succeeds.
    if (work.growthBytes > 0 && keyspace.totalBytes > keyspace.memoryLimits.bytesMax)
      this.#refuse(work, outOfMemory, 'memory');
    this.checkNext(work, keyspace, isRead);
  }

  /** Like `checkStart`, for the next command of a transaction that has started. */
  checkNext(work: Work, { memoryLimits, totalBytes }: Keyspace, isRead: boolean): void {
    if (
      work.growthBytes + work.drainingGrowthBytes >
      Math.max(0, memoryLimits.hardLimitBytes - totalBytes)
    )
      this.#refuse(work, outOfMemory, 'memory');
    const steps = this.steps - this.#stepsBefore + work.steps;
    const replyBytes = this.#replyBytes - this.#replyBytesBefore + work.replyBytes;
    if (isRead && work.steps > workLimits.readStepsMax) {
      const need = `at least ${work.steps} steps of work`;
      this.#refuse(work, formatTooCostly(need, workLimits.readStepsMax), 'too-costly');
    }
    if (steps > workLimits.stepsMax) {
      const need = `at least ${steps} steps of work`;
      this.#refuse(work, formatTooCostly(need, workLimits.stepsMax), 'too-costly');
    }
    if (replyBytes > this.#replyBytesMax) {
      const need = `${replyBytes} bytes of replies`;
      this.#refuse(work, formatTooCostly(need, this.#replyBytesMax), 'too-costly');
    }
    const replyBytesAvailable = Math.min(this.replyBytesLeft, this.#room.bytes);
    if (work.steps > this.stepsAvailable || work.replyBytes > replyBytesAvailable)
      this.#refuse(work, overloaded, 'busy');
  }

  charge(work: Work): void {
    this.chargeReply(work.replyBytes);
    this.#spend(work.steps);
  }

  /** Throws LimitError if the slot has no room for the reply, so that the script is retried. */
  chargeScriptReply(bytes: number): void {
    if (bytes > this.#room.bytes) throw new LimitError(overloaded, 'busy');
    this.chargeReply(bytes);
  }

  chargeReply(bytes: number): void {
    this.#replyBytes += bytes;
    this.#room.bytes -= bytes;
  }

  /**
   * Makes a transaction cost at least as much as its estimation did. It may have been undone before
   * its costly commands, or its writes may have made them cheap.
   */
  endTransaction(): void {
    const unpaidSteps = this.#estimationSteps - (this.steps - this.#stepsBefore);
    if (unpaidSteps > 0) this.#spend(unpaidSteps);
  }

  /** Frees the room of the replies of a transaction that has been undone. Its steps stay spent. */
  refundReplies(): void {
    this.chargeReply(this.#replyBytesBefore - this.#replyBytes);
  }

  #refuse(work: Work, message: string, refusal: Refusal): never {
    this.#spend(work.estimationSteps);
    throw new LimitError(message, refusal);
  }

  #spend(steps: number): void {
    this.steps += steps;
    if (steps <= workLimits.cheapStepsMax && steps <= this.#cheapStepsLeft) {
      this.#cheapStepsLeft -= steps;
      this.#meter.cheapSteps += steps;
      return;
    }
    const free = Math.min(steps, this.#freeStepsLeft);
    this.#freeStepsLeft -= free;
    if (steps > free) this.#meter.steps += steps - free;
  }
}

export const formatTooCostly = (need: string, limit: number): string =>
  `ERR too much work: it needs ${need}, more than the ${limit} allowed; ` +
  'request fewer items at a time';
