/**
 * The budget and the clock of a read that bypasses the log. Such a read runs on one replica only,
 * so its scripts must not use the replicated `ScriptMeter`. Work is counted in *steps*.
 */
import { workLimits, WorkMeter } from '../work.ts';
import type { ScriptAllowance } from './script-meter.ts';

export class UnloggedRead implements ScriptAllowance {
  readonly stepsMax = workLimits.readStepsMax;
  /** Pays for the read's commands and scripts. */
  readonly workMeter = new WorkMeter();
  /** True if the read has failed for lack of the current time. It then had no effect. */
  lacksTime = false;
  isThrottled = false;
  #hasCurrentTime = false;
  /** The part of `stepsMax` that the current script or transaction has not used. */
  #unusedSteps = 0;

  get stepsLeft(): number {
    return Math.max(0, Math.min(this.#unusedSteps, this.workMeter.stepsAvailable));
  }

  /** Only scripts are limited here. `workMeter` limits a transaction's other commands. */
  readonly isOverStepsMax = false;

  reset(hasCurrentTime: boolean): this {
    this.#hasCurrentTime = hasCurrentTime;
    this.lacksTime = false;
    this.workMeter.steps = workLimits.stepsMax - this.stepsMax; // Leaves exactly `this.stepsMax`.
    this.workMeter.cheapSteps = 0;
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
    this.#unusedSteps -= steps;
    this.workMeter.steps += steps;
  }

  chargeOtherWork(steps: number): void {
    this.#unusedSteps -= steps;
  }
}
