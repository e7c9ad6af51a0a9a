/**
 * Times a live slot while it executes, both to warn the engine of a slot that turns out slow, and
 * to learn how long commands take. Nothing here affects the replicated state.
 */
import type { Clock } from '../ports/clock.ts';
import type { Batch } from '../ports/state-machine.ts';
import type { CommandCosts } from './command-costs.ts';

/** A slot causes a warning each time that it has run for this long. */
const warningIntervalMs = 50;
/** While the clock barely advances, up to this many calls of `warnIfSlow` share one reading. */
const strideMax = 16;

export class SlotTimer {
  readonly #clock: Clock;
  readonly #costs: CommandCosts;
  /** Handles `Batch.warnOfSlowExecution`. */
  readonly warn: () => void;
  #stride = 1;
  #callsUntilReading = Infinity;
  /** The last reading of the clock. After a slot with local commands, that of its last result. */
  readAtMs = 0;
  #warnAtMs = 0;
  #isLearning = false;
  #hasStartedCommands = false;
  #commandsStartMs = 0;

  constructor(clock: Clock, costs: CommandCosts, warn: () => void) {
    this.#clock = clock;
    this.#costs = costs;
    this.warn = warn;
  }

  /** Only a replica that proposes commands needs to learn from them. */
  begin(live: boolean, hasLocalCommands: boolean): void {
    this.#isLearning = hasLocalCommands;
    this.#hasStartedCommands = false;
    this.#stride = 1;
    this.#callsUntilReading = live ? 1 : Infinity;
    this.#commandsStartMs = this.readAtMs = this.#clock.nowMs();
    this.#warnAtMs = this.readAtMs + warningIntervalMs;
  }

  readonly warnIfSlow = (): void => {
    if ((this.#callsUntilReading -= 1) > 0) return;
    const nowMs = this.#clock.nowMs();
    this.#stride = nowMs - this.readAtMs < 1 ? Math.min(strideMax, 2 * this.#stride) : 1;
    this.#callsUntilReading = this.#stride;
    this.readAtMs = nowMs;
    if (nowMs < this.#warnAtMs) return;
    this.#warnAtMs = nowMs + warningIntervalMs;
    this.warn();
  };

  /**
   * Commands are timed from when the machine locates the first until it pushes the last result.
   * Smaller batches would not shorten its other work, such as due timers or a commit to disk.
   */
  onFirstCommand(): void {
    if (!this.#isLearning || this.#hasStartedCommands) return;
    this.#hasStartedCommands = true;
    this.#commandsStartMs = this.#clock.nowMs();
  }

  onLastResult(batch: Batch, resultBytes: number): void {
    if (!this.#isLearning) return;
    this.#isLearning = false;
    this.readAtMs = this.#clock.nowMs();
    this.#costs.learn(batch, this.readAtMs - this.#commandsStartMs, resultBytes);
  }
}
