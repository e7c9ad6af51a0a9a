/**
 * Limits the work of scripts, which is counted in deterministic units called *steps*. The cost of a
 * script cannot be predicted, so each script or transaction starts with an allowance, and is undone
 * if it needs more. The allowance is `stepsMax`, unless recent scripts have done too much work.
 * Scripts are then *throttled*: their allowance is only `cheapStepsMax`, and comes from a reserve.
 */
import { workLimits } from '../work.ts';

/** A change to these numbers needs a new application version. */
export const scriptWorkLimits = {
  /**
   * The limit for one script, or for one transaction with all its scripts and other commands. This
   * work and its undo block the event loop, for about one election timeout at most.
   */
  stepsMax: 2_500_000,
  /**
   * A script earns steps for each key that it removes, up to a total for the transaction. Job
   * queues remove all old jobs in one script, and could otherwise never get rid of a large backlog.
   */
  earnedStepsPerKey: 600,
  earnedStepsMax: 17_500_000,
  /** The most steps that a script can take and still count as cheap. */
  cheapStepsMax: 10_000,
  /**
   * Scripts are throttled above this level of the `burst` bucket. That bucket drains faster than
   * scripts run, so it limits only the slots that are proposed together. Replicas execute such
   * slots without a pause for heartbeats.
   */
  burstStepsMax: 500_000,
  burstStepsPerMs: 50_000,
  /** The size of the reserve. It refills as fast as the `burst` bucket drains. */
  reserveStepsMax: 1_000_000,
  /**
   * Scripts are throttled above this level of the `costly` bucket, which counts the scripts that
   * are not cheap. It drains slowly, so that those scripts get only a small share of the time.
   */
  costlyStepsMax: 20_000_000,
  costlyStepsPerMs: 2_000,
} as const;

/** The work that one script, or one transaction with its scripts, may do. */
export interface ScriptAllowance {
  /** The limit, unless the script or transaction is throttled. */
  readonly stepsMax: number;
  /** Whether earlier work has reduced the allowance, so that a retry may succeed. */
  readonly isThrottled: boolean;
  /** The steps that the next script may take. */
  readonly stepsLeft: number;
  /** Whether the transaction must be stopped. */
  readonly isOverStepsMax: boolean;
  /** Sets the allowance for a script or transaction. */
  begin(): void;
  /** Adds up to `steps` to the allowance, and returns how many it has added. */
  earn(steps: number): number;
  chargeScript(steps: number): void;
  /** Counts other work of a transaction towards `stepsMax`. That work has its own rate limit. */
  chargeOtherWork(steps: number): void;
}

export class ScriptMeter implements ScriptAllowance {
  /** The levels of three leaky buckets. Snapshots include them, and a rollback leaves them. */
  readonly levels = { burst: 0, reserve: 0, costly: 0 };
  isThrottled = false;
  /** The part of `stepsMax` that the current script or transaction has not used. */
  #stepsLeft = 0;
  #throttledStepsLeft = 0;
  #earnedSteps = 0;
  /** The current bundle's remaining share of the reserve. A *bundle* is one client's commands. */
  #reserveShare = 0;

  get stepsMax(): number {
    return scriptWorkLimits.stepsMax + this.#earnedSteps;
  }

  get stepsLeft(): number {
    return Math.max(0, Math.min(this.#stepsLeft, this.#throttledStepsLeft));
  }

  get isOverStepsMax(): boolean {
    return this.#stepsLeft < 0;
  }

  beginSlot(elapsedMs: number): void {
    const { burstStepsPerMs, costlyStepsPerMs } = scriptWorkLimits;
    const { levels } = this;
    const burstSteps = workLimits.stepsPerSlot + elapsedMs * burstStepsPerMs;
    levels.burst = Math.max(0, levels.burst - burstSteps);
    levels.reserve = Math.max(0, levels.reserve - burstSteps);
    levels.costly = Math.max(0, levels.costly - elapsedMs * costlyStepsPerMs);
  }

  /** Shares the reserve among the slot's remaining bundles, so that none can starve another. */
  beginBundle(bundlesLeft: number): void {
    this.#reserveShare = (scriptWorkLimits.reserveStepsMax - this.levels.reserve) / bundlesLeft;
  }

  begin(): void {
    const { burstStepsMax, cheapStepsMax, costlyStepsMax, stepsMax } = scriptWorkLimits;
    this.isThrottled = this.levels.burst > burstStepsMax || this.levels.costly > costlyStepsMax;
    this.#stepsLeft = stepsMax;
    this.#earnedSteps = 0;
    if (!this.isThrottled) this.#throttledStepsLeft = stepsMax;
    else this.#throttledStepsLeft = this.#reserveShare > 0 ? cheapStepsMax : 0;
  }

  earn(steps: number): number {
    if (this.isThrottled) return 0;
    const earned = Math.min(steps, scriptWorkLimits.earnedStepsMax - this.#earnedSteps);
    this.#earnedSteps += earned;
    this.#stepsLeft += earned;
    this.#throttledStepsLeft += earned;
    return earned;
  }

  chargeScript(steps: number): void {
    this.#stepsLeft -= steps;
    if (steps > scriptWorkLimits.cheapStepsMax) this.levels.costly += steps;
    if (!this.isThrottled) {
      this.levels.burst += steps;
      return;
    }
    this.#throttledStepsLeft -= steps;
    this.#reserveShare -= steps;
    this.levels.reserve += steps;
  }

  chargeOtherWork(steps: number): void {
    this.#stepsLeft -= steps;
  }
}
