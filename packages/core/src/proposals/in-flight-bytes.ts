/** Counts the bytes of the commands that a replica has sent and that have no outcome yet. */
import type { PendingCommands } from './pending-commands.ts';

export class InFlightBytes {
  /** The runs of commands that were sent together, in the order of their sequence numbers. */
  readonly #runs: { readonly through: number; readonly bytes: number }[] = [];
  #bytes = 0;

  /** Records a run of commands whose last sequence number is `through`. */
  add(through: number, bytes: number): void {
    this.#runs.push({ through, bytes });
    this.#bytes += bytes;
  }

  /**
   * Returns the count. It omits the runs from the first queued command on. That command was queued
   * again, and must not wait for itself or for later commands.
   */
  count({
    doneThrough,
    firstQueued,
  }: Pick<PendingCommands, 'doneThrough' | 'firstQueued'>): number {
    const runs = this.#runs;
    while ((runs[0]?.through ?? Infinity) <= doneThrough) this.#bytes -= runs.shift()?.bytes ?? 0;
    while ((runs.at(-1)?.through ?? 0) >= firstQueued) this.#bytes -= runs.pop()?.bytes ?? 0;
    return this.#bytes;
  }
}
