/** Decides whether the next command or transaction of a bundle may execute, from its estimate. */
import { outOfMemory } from '../state/error-messages.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { type Work, workLimits, WorkMeter } from '../state/work.ts';

/**
 * - `memory`: the keyspace is full.
 * - `too-costly`: the command or transaction exceeds a limit on its own.
 * - `busy`: it exceeds what earlier commands have left, and may succeed later.
 */
export type Refusal = 'memory' | 'too-costly' | 'busy';

export class BundleBudget {
  /** The work that the bundle has done so far. */
  steps = 0;
  #replyBytes = 0;
  #freeSteps = 0;
  #cheapSteps = 0;
  #meter = new WorkMeter();

  /**
   * The bundle's work is charged to `meter`, except for one step for each of its bytes. Its cheap
   * commands may take `cheapSteps` from their own budget before they count like any others.
   */
  begin(meter: WorkMeter, bundleBytes: number, cheapSteps: number): void {
    this.steps = 0;
    this.#replyBytes = 0;
    this.#freeSteps = bundleBytes;
    this.#cheapSteps = cheapSteps;
    this.#meter = meter;
  }

  get stepsAvailable(): number {
    const { cheapStepsMax, stepsMax } = workLimits;
    const meteredSteps = Math.min(stepsMax, this.#freeSteps + this.#meter.stepsAvailable);
    return Math.max(meteredSteps, Math.min(cheapStepsMax, this.#cheapSteps));
  }

  get replyBytesAvailable(): number {
    return workLimits.replyBytesMax - this.#replyBytes;
  }

  /** Returns why the work must not start, if so. The estimate of refused work is charged too. */
  check(work: Work, keyspace: Keyspace): Refusal | undefined {
    // Steps limit the scripts of one command or transaction to 13 MB, so the result still fits.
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

  chargeEstimate(work: Work): void {
    this.#spend(work.scannedItems);
  }

  #checkWork({ isBusy, replyBytes, steps }: Work): Refusal | undefined {
    const { replyBytesMax, stepsMax } = workLimits;
    if (steps > stepsMax || replyBytes > replyBytesMax) return 'too-costly';
    if (isBusy) return 'busy';
    return steps <= this.stepsAvailable && replyBytes <= this.replyBytesAvailable
      ? undefined
      : 'busy';
  }

  #spend(steps: number): void {
    this.steps += steps;
    if (steps <= workLimits.cheapStepsMax && steps <= this.#cheapSteps) {
      this.#cheapSteps -= steps;
      this.#meter.cheapSteps += steps;
      return;
    }
    const free = Math.min(steps, this.#freeSteps);
    this.#freeSteps -= free;
    if (steps > free) this.#meter.steps += steps - free;
  }
}

/** As in Redis, the write that passes the limit succeeds, unless it could pass it by too much. */
function isOutOfMemory(growthBytes: number, keyspace: Keyspace): boolean {
  const { memoryLimits, usedBytes } = keyspace;
  if (growthBytes === 0) return false;
  if (usedBytes > memoryLimits.bytesMax) return true;
  return usedBytes + growthBytes > memoryLimits.overshootBytesMax;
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
