/** Advances a simulation's time, and ends the run at the first failed check. */
import { CheckFailedError } from './checkers/check.ts';
import type { RunUntil } from './faults/fault-context.ts';
import type { SimWorld } from './system/world.ts';

/** The time limit for each step of recovery, not counting the time to send outstanding data. */
const recoveryMsMax = 30_000;

export class Timeline {
  readonly #world: SimWorld;
  #failure: unknown;
  /** The time that the network needs for the data that replicas still have to send. */
  outstandingTransferMs: () => number = () => 0;
  /** One line per node, for the message of a liveness failure. */
  describeNodes: () => readonly string[] = () => [];

  constructor(world: SimWorld) {
    this.#world = world;
  }

  /** Ends the run after the current event. `advance` rejects with the first error passed. */
  readonly fail = (error: unknown): void => {
    this.#failure ??= error;
    this.#world.stop();
  };

  readonly advance = async (durationMs: number): Promise<void> => {
    await this.#world.run(this.#world.nowMs + durationMs);
    if (this.#failure !== undefined) throw this.#failure;
  };

  /**
   * Runs until `isDone`. If `softTimeoutMs` is set, returns after that time at the latest.
   * Otherwise, throws a liveness failure if the time limit for recovery passes.
   */
  readonly runUntil: RunUntil = async (goal, isDone, softTimeoutMs) => {
    if (isDone()) return;
    const waitMs = softTimeoutMs ?? recoveryMsMax + this.outstandingTransferMs();
    const deadlineMs = this.#world.nowMs + waitMs;
    while (!isDone()) {
      if (this.#world.nowMs < deadlineMs) await this.advance(100);
      else if (softTimeoutMs !== undefined) return;
      else {
        const lines = [`timed out waiting for ${goal}`, ...this.describeNodes()];
        throw new CheckFailedError('liveness', lines.join('\n  '));
      }
    }
  };
}
