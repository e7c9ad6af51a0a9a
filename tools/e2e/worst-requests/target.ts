/** What the suite needs to know about one kind of group, and about the requests sent to it. */
import { setTimeout as sleep } from 'node:timers/promises';

/** Waits longer than the longest election timeout, and than work budgets take to refill. */
export const settle = (): Promise<void> => sleep(800);

/** A running group of three processes, with default limits and timings. */
export interface Group {
  readonly pids: readonly number[];
  /** Removes the data of the previous request, and returns the index of the leader in `pids`. */
  reset(): Promise<number>;
  /** Returns a text that changes with every election. Rejects if a process does not answer. */
  fetchBallot(): Promise<string>;
  /** Resolves once the process at `index` in `pids` has answered a trivial request. */
  ping(index: number): Promise<unknown>;
  close(): Promise<void>;
}

export interface PreparedRequest {
  /** The size of the request. */
  readonly bytes: number;
  /** Sends the request to the leader, and returns the start of the reply or of the error. */
  send(): Promise<string>;
}

export interface WorstRequest<G extends Group> {
  readonly name: string;
  /**
   * Stores the data that makes the request costly, and encodes the request. Is not measured. If it
   * gives the group any work, it must `settle` afterwards.
   */
  prepare(group: G): Promise<PreparedRequest>;
}

export interface Target<G extends Group = Group> {
  readonly name: string;
  /** Starts a group in an empty directory. `environment` is added to that of each process. */
  start(directory: string, environment: Readonly<Record<string, string>>): Promise<G>;
  readonly requests: readonly WorstRequest<G>[];
}
