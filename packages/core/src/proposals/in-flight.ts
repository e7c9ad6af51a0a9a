/** Sums up the commands that a replica has sent and that have no outcome yet. */
import type { PendingCommands } from './pending-commands.ts';

interface Run {
  readonly through: number;
  readonly bytes: number;
  readonly ms: number;
}

export class InFlight {
  /** The runs of commands that were sent together, in the order of their sequence numbers. */
  readonly #runs: Run[] = [];
  /** The size and the expected execution time. Call `update` before reading them. */
  bytes = 0;
  ms = 0;

  /** Records a run of commands whose last sequence number is `through`. */
  add(through: number, bytes: number, ms: number): void {
    this.#runs.push({ through, bytes, ms });
    this.bytes += bytes;
    this.ms += ms;
  }

  /**
   * Removes the finished runs, and those from the first queued command on. That command was queued
   * again, and must not wait for itself or for later commands.
   */
  update({ doneThrough, firstQueued }: Pick<PendingCommands, 'doneThrough' | 'firstQueued'>): void {
    const runs = this.#runs;
    while ((runs[0]?.through ?? Infinity) <= doneThrough) this.#subtract(runs.shift() as Run);
    while ((runs.at(-1)?.through ?? 0) >= firstQueued) this.#subtract(runs.pop() as Run);
  }

  #subtract({ bytes, ms }: Run): void {
    this.bytes -= bytes;
    this.ms -= ms;
  }
}
