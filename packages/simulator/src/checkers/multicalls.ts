/**
 * Counts *multicalls*, the commands that hold many calls, and what has happened to their calls. The
 * other checkers treat each call like a command of its own.
 */
import type { Invocation } from '@rsl/machine';

/** Counts of the executed *multicalls*: commands that hold many calls. */
export type MulticallCounts = {
  /** The multicalls of callers on a node, and those of remote clients. */
  readonly local: number;
  readonly remote: number;
  /** The multicalls that replicas received more than once from their client. */
  readonly resent: number;
  /** The calls that have executed. */
  readonly calls: number;
  /** Of those, the calls whose handlers threw. */
  readonly thrownCalls: number;
  /** Of those, the calls that timed out or were aborted, while others in the multicall did not. */
  readonly givenUpCalls: number;
  /** The calls that a replica refused, while the rest of their multicall entered the log. */
  readonly refusedCalls: number;
};

export interface ExecutedMulticall {
  /** Excludes the refused calls. The argument of a call is its ID. */
  readonly calls: readonly Invocation[];
  readonly refusedCount: number;
  readonly isRemote: boolean;
}

export class MulticallCounter {
  /** These two are keyed by the ID of a multicall's first call. */
  readonly #executed = new Map<unknown, ExecutedMulticall>();
  readonly #receiptCounts = new Map<unknown, number>();
  readonly #acknowledgedIds = new Set<unknown>();
  readonly #unknownIds = new Set<unknown>();

  /** A replica has accepted a remote client's multicall with these calls. */
  onReceived([first]: readonly Invocation[]): void {
    this.#receiptCounts.set(first?.args, (this.#receiptCounts.get(first?.args) ?? 0) + 1);
  }

  /** Every replica reports this, also when it replays a slot. */
  onExecuted(multicall: ExecutedMulticall): void {
    this.#executed.set(multicall.calls[0]?.args, multicall);
  }

  onAcknowledged(id: number): void {
    this.#acknowledgedIds.add(id);
  }

  onUnknownOutcome(id: number): void {
    this.#unknownIds.add(id);
  }

  get counts(): MulticallCounts {
    const multicalls = [...this.#executed.values()];
    const remote = multicalls.filter(({ isRemote }) => isRemote).length;
    const allCalls = multicalls.flatMap(({ calls }) => calls);
    const callsOfAnswered = multicalls.flatMap(({ calls }) =>
      calls.some(({ args }) => this.#acknowledgedIds.has(args)) ? calls : [],
    );
    return {
      local: multicalls.length - remote,
      remote,
      resent: [...this.#executed.keys()].filter((id) => (this.#receiptCounts.get(id) ?? 0) > 1)
        .length,
      calls: allCalls.length,
      thrownCalls: allCalls.filter(({ name }) => name !== 'add').length,
      givenUpCalls: callsOfAnswered.filter(({ args }) => this.#unknownIds.has(args)).length,
      refusedCalls: multicalls.reduce((sum, { refusedCount }) => sum + refusedCount, 0),
    };
  }
}
