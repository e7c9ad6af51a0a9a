/**
 * The budget and the clock of a read that bypasses the log. Such a read runs on one replica only,
 * so its scripts must not use the replicated `ScriptMeter`. Work is counted in *steps*.
 */
import { WorkMeter } from '../work.ts';
import { type ScriptAllowance, scriptWorkLimits } from './script-meter.ts';

/**
 * The limit for all scripts of one read or query. It is lower than in the log, because only this
 * server pauses, and the followers would take a long pause of the leader for a failure.
 */
export const unloggedScriptStepsMax = 1_000_000;

const stepsPerError = 100;

/** What the caller provides. A read that needs more has no effect, and can be repeated. */
export interface ReadConditions {
  /** A slot that was proposed after the read arrived has executed, or old times are acceptable. */
  readonly hasCurrentTime: boolean;
  /** Scripts may take more than `scriptWorkLimits.cheapStepsMax` steps. */
  readonly allowsCostlyScripts: boolean;
}

export class UnloggedRead implements ScriptAllowance {
  readonly stepsMax = unloggedScriptStepsMax;
  /** Pays for the read's commands and scripts. */
  readonly workMeter = new WorkMeter();
  /** The condition for lack of which the read has failed, if any. */
  unmetCondition: keyof ReadConditions | undefined;
  /** The steps that the read's scripts have taken. */
  scriptSteps = 0;
  /** The number of the read's commands that have failed. */
  errorCount = 0;
  isThrottled = false;
  #conditions: ReadConditions = { hasCurrentTime: false, allowsCostlyScripts: false };
  /** The part of `stepsMax` that the current script or transaction has not used. */
  #unusedSteps = 0;

  /** All work so far, including that of errors, which `workMeter` does not limit. */
  get steps(): number {
    return this.workMeter.steps + stepsPerError * this.errorCount;
  }

  get stepsLeft(): number {
    const { allowsCostlyScripts } = this.#conditions;
    const readStepsMax = allowsCostlyScripts ? this.stepsMax : scriptWorkLimits.cheapStepsMax;
    const allowedSteps = readStepsMax - this.scriptSteps;
    return Math.max(0, Math.min(this.#unusedSteps, allowedSteps, this.workMeter.stepsAvailable));
  }

  /** Only scripts are limited here. A transaction's other commands have the limit of all reads. */
  readonly isOverStepsMax = false;

  reset(conditions: ReadConditions): this {
    this.#conditions = conditions;
    this.unmetCondition = undefined;
    this.scriptSteps = this.errorCount = 0;
    return this;
  }

  /** Returns false if a command that needs the current time must not run. */
  tryUseTime(): boolean {
    if (!this.#conditions.hasCurrentTime) this.unmetCondition = 'hasCurrentTime';
    return this.#conditions.hasCurrentTime;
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
    this.scriptSteps += steps;
    this.#unusedSteps -= steps;
    this.workMeter.steps += steps;
  }

  chargeOtherWork(steps: number): void {
    this.#unusedSteps -= steps;
  }

  onExhausted(): void {
    if (!this.#conditions.allowsCostlyScripts) this.unmetCondition = 'allowsCostlyScripts';
  }
}
