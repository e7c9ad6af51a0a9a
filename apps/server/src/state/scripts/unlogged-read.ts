/**
 * The budget and the clock of a read that bypasses the log. Such a read runs on one replica only,
 * so its scripts must not use the replicated `ScriptMeter`. Work is counted in *steps*.
 */
import { WorkMeter } from '../work.ts';
import type { ScriptAllowance } from './script-meter.ts';

export class UnloggedRead implements ScriptAllowance {
  /**
   * The limit for all scripts of one read or query. It is lower than in the log, because only this
   * server pauses, and the followers would take a long pause of the leader for a failure.
   */
  readonly stepsMax = 1_000_000;
  /** Pays for the read's commands and scripts. */
  readonly workMeter = new WorkMeter();
  /** True if the read has failed for lack of the current time. It then had no effect. */
  lacksTime = false;
  isThrottled = false;
  #hasCurrentTime = false;
  /** The steps that the read's scripts have taken. */
  #scriptSteps = 0;
  /** The part of `stepsMax` that the current script or transaction has not used. */
  #unusedSteps = 0;

  get stepsLeft(): number {
    const allowedSteps = this.stepsMax - this.#scriptSteps;
    return Math.max(0, Math.min(this.#unusedSteps, allowedSteps, this.workMeter.stepsAvailable));
  }

  /** Only scripts are limited here. A transaction's other commands have the limit of all reads. */
  readonly isOverStepsMax = false;

  reset(hasCurrentTime: boolean): this {
    this.#hasCurrentTime = hasCurrentTime;
    this.lacksTime = false;
    this.#scriptSteps = this.workMeter.steps = this.workMeter.cheapSteps = 0;
    return this;
  }

  /** Returns false if a command that needs the current time must not run. */
  tryUseTime(): boolean {
    this.lacksTime = !this.#hasCurrentTime;
    return this.#hasCurrentTime;
  }

  begin(): void {
    this.#unusedSteps = this.stepsMax;
    this.isThrottled = this.stepsLeft < this.stepsMax;
  }

  /** A read removes no keys. */
  earn(): number {
    return 0;
  }

  chargeScript(steps: number): void {
    this.#scriptSteps += steps;
    this.#unusedSteps -= steps;
    this.workMeter.steps += steps;
  }

  chargeOtherWork(steps: number): void {
    this.#unusedSteps -= steps;
  }
}
