/** The options, levels and listeners of single calls, on a replica or a client. */
import type { RslError } from '../errors/errors.ts';
import type { Slot } from '../paxos/slot.ts';

/** Options common to all asynchronous calls. */
export interface CallOptions {
  /** How long to keep trying, across leader changes: 1 to 2^31 − 1 ms. Defaults to 10,000. */
  readonly timeoutMs?: number;
  /** Aborts the call with RSL_ABORTED, or RSL_OUTCOME_UNKNOWN if the command was already sent. */
  readonly signal?: AbortSignal;
}

/** Options for one command. */
export interface ProposeOptions extends CallOptions {
  /** Executes the command alone in its slot, instead of in a batch with others. Default: false. */
  readonly exclusive?: boolean;
  /**
   * Like `exclusive`, but also makes this command the last that the leader proposes in its term.
   * The leader then transfers leadership, or begins a new term if no member takes over. Later
   * commands wait for the next term. Not available to remote clients. Default: false.
   */
  readonly last?: boolean;
}

/** Receives the outcome of each command of `proposeMany`, in order unless the leader changes. */
export interface ResultListener {
  /** Command `i` of the call was executed and returned `result`. */
  result(i: number, result: Uint8Array): void;
  /**
   * If defined, this is called instead of `result`, to avoid an allocation per command. The result
   * is `bytes.subarray(start, end)` and is valid only during the call.
   */
  resultRange?(i: number, bytes: Uint8Array, start: number, end: number): void;
  /** Command `i` failed. `error.outcome` indicates whether the command may still execute. */
  error(i: number, error: RslError): void;
}

/**
 * The consistency level of a read.
 * - `linearizable`: reflects every command acknowledged to any caller before the read began.
 * - `atLeast`: waits until the given slot has executed; works on any replica, even a non-voter.
 *   Pass the highest slot seen so far for monotonic reads and read-your-writes.
 * - `local`: reflects the current state of this replica, which may be stale.
 */
export type ReadLevel = 'linearizable' | 'local' | { readonly atLeast: Slot };
