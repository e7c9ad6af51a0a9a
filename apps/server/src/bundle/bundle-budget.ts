/**
 * Decides from a cost estimate whether the next command or transaction of a bundle may execute. A
 * *bundle* is a list of Redis commands from one client. Work is measured in deterministic *steps*;
 * one step is about the cost of replying with one short list item.
 */
import { outOfMemory } from '../state/error-messages.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { type Work, workLimits, WorkMeter } from '../state/work.ts';

/**
 * Why a command or transaction was refused:
 * - `memory`: the keyspace is full.
 * - `too-costly`: it exceeds a limit on its own.
 * - `busy`: earlier commands have used too much of the budget. A retry may succeed.
 */
export type Refusal = 'memory' | 'too-costly' | 'busy';

export class BundleBudget {
  /** The work that the bundle has done so far. */
  steps = 0;
  #replyBytes = 0;
  #freeStepsLeft = 0;
  #cheapStepsLeft = 0;
  #meter = new WorkMeter();

  /**
   * Starts a new bundle. Its work is paid for from three allowances, in this order:
   *
   * 1. `cheapSteps`, only for commands of at most `workLimits.cheapStepsMax` steps.
   * 2. One free step for each byte of the bundle.
   * 3. `meter`, which is shared with other bundles.
   *
   * For example, a 1,000-step command in a 100-byte bundle costs `meter` 900 steps.
   */
  begin(meter: WorkMeter, bundleBytes: number, cheapSteps: number): void {
    this.steps = 0;
    this.#replyBytes = 0;
    this.#freeStepsLeft = bundleBytes;
    this.#cheapStepsLeft = cheapSteps;
    this.#meter = meter;
  }

  get stepsAvailable(): number {
    const { cheapStepsMax, stepsMax } = workLimits;
    const meteredSteps = Math.min(stepsMax, this.#freeStepsLeft + this.#meter.stepsAvailable);
    return Math.max(meteredSteps, Math.min(cheapStepsMax, this.#cheapStepsLeft));
  }

  get replyBytesAvailable(): number {
    return workLimits.replyBytesMax - this.#replyBytes;
  }

  /**
   * Returns the reason to refuse `work`, or undefined if it may start. Refused work is still
   * charged for the cost of estimating it.
   */
  check(work: Work, keyspace: Keyspace): Refusal | undefined {
    // Charge for the replies of scripts that have run since the last check. The total may then
    // exceed `replyBytesMax`. The size limit on a bundle's result allows for that excess.
    this.#replyBytes += keyspace.scripts.unchargedReplyBytes;
    keyspace.scripts.unchargedReplyBytes = 0;
    const refusal = isOutOfMemory(work.growthBytes, keyspace) ? 'memory' : this.#checkWork(work);
    if (refusal !== undefined) this.chargeEstimate(work);
    return refusal;
  }

  charge(work: Work): void {
    this.#replyBytes += work.replyBytes;
    this.#spend(work.steps);
  }

  /** Charges only the cost of computing the estimate, for work that will not execute. */
  chargeEstimate(work: Work): void {
    this.#spend(work.estimationSteps);
  }

  #checkWork({ isScriptThrottled, replyBytes, steps }: Work): Refusal | undefined {
    const { replyBytesMax, stepsMax } = workLimits;
    if (steps > stepsMax || replyBytes > replyBytesMax) return 'too-costly';
    if (isScriptThrottled) return 'busy';
    return steps <= this.stepsAvailable && replyBytes <= this.replyBytesAvailable
      ? undefined
      : 'busy';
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

/**
 * Whether a write must be refused for lack of memory. As in Redis, the write that first exceeds
 * `bytesMax` succeeds, unless it would also exceed the hard limit, `hardLimitBytes`.
 */
function isOutOfMemory(growthBytes: number, keyspace: Keyspace): boolean {
  const { memoryLimits, usedBytes } = keyspace;
  if (growthBytes === 0) return false;
  if (usedBytes > memoryLimits.bytesMax) return true;
  return usedBytes + growthBytes > memoryLimits.hardLimitBytes;
}

/** Returns the error reply for refused work. */
export function formatRefusal(refusal: Refusal, { replyBytes, steps }: Work): string {
  if (refusal === 'memory') return outOfMemory;
  if (refusal === 'busy') {
    return 'RSL_OVERLOADED recent commands have used up the work budget; retry with backoff';
  }
  const { replyBytesMax, stepsMax } = workLimits;
  const excess =
    steps > stepsMax
      ? `at least ${steps} steps of work, more than the ${stepsMax} allowed`
      : `${replyBytes} bytes of replies, more than the ${replyBytesMax} allowed`;
  return `ERR too much work: it needs ${excess}; request fewer items at a time`;
}
