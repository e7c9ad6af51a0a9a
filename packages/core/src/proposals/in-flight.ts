/**
 * Sums up the commands that a replica has sent and that have not executed yet. A command counts
 * even after its caller has left, because it still takes the group's time.
 */
import { type Ballot, compareBallots } from '../paxos/ballot.ts';

/** The commands of one sub-batch. */
interface Run {
  readonly ballot: Ballot;
  readonly firstSequence: number;
  readonly bytes: number;
  /** The expected execution time, and that or the expected time on the way, if that is more. */
  readonly executionMs: number;
  readonly ms: number;
}

export class InFlight {
  /** In the order in which they were sent, which is the order in which they execute. */
  #runs: Run[] = [];
  /** The sums over the runs. */
  bytes = 0;
  executionMs = 0;
  ms = 0;

  add(run: Run): void {
    this.#runs.push(run);
    this.bytes += run.bytes;
    this.executionMs += run.executionMs;
    this.ms += run.ms;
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
    for (; index >= 0; index -= 1) this.#removeFirst();
    return ms;
  }

  /** Removes the runs that were sent in lower ballots, and returns true if there were any. */
  removeOlderThan(ballot: Ballot): boolean {
    const runs = this.#runs;
    const count = runs.length;
    while (runs.length > 0 && compareBallots((runs[0] as Run).ballot, ballot) < 0)
      this.#removeFirst();
    return runs.length < count;
  }

  #removeFirst(): void {
    const { bytes, executionMs, ms } = this.#runs.shift() as Run;
    this.bytes -= bytes;
    this.executionMs -= executionMs;
    this.ms -= ms;
    if (this.#runs.length === 0) this.executionMs = this.ms = 0; // Drops the rounding errors.
  }

  clear(): void {
    this.#runs = [];
    this.bytes = this.executionMs = this.ms = 0;
  }
}
