/**
 * Sums up the commands that a replica has sent and that have not executed yet. A command counts
 * even after its caller has left, because it still takes the group's time.
 */

/** The commands of one sub-batch. */
interface Run {
  readonly firstSequence: number;
  readonly bytes: number;
  readonly ms: number;
}

export class InFlight {
  /** In the order in which they were sent, which is the order in which they execute. */
  #runs: Run[] = [];
  /** The size and the expected execution time. */
  bytes = 0;
  ms = 0;

  add(firstSequence: number, bytes: number, ms: number): void {
    this.#runs.push({ firstSequence, bytes, ms });
    this.bytes += bytes;
    this.ms += ms;
  }

  /**
   * Removes the run that has executed, and all earlier ones, which were lost on the way. Returns
   * the run's expected time, or 0 if there is no such run.
   */
  onExecuted(firstSequence: number): number {
    const runs = this.#runs;
    let index = 0;
    while (index < runs.length && (runs[index] as Run).firstSequence !== firstSequence) index += 1;
    if (index === runs.length) return 0;
    const { ms } = runs[index] as Run;
    for (; index >= 0; index -= 1) {
      const run = runs.shift() as Run;
      this.bytes -= run.bytes;
      this.ms = runs.length === 0 ? 0 : this.ms - run.ms; // Leaves no rounding error behind.
    }
    return ms;
  }

  clear(): void {
    this.#runs = [];
    this.bytes = this.ms = 0;
  }
}
