/** Checks liveness for callers: no API call stays pending long after its deadline. */

export interface PendingCall {
  readonly description: string;
  readonly deadlineMs: number;
  /** The caller's process, if the call is left pending when that ends. */
  readonly process?: { readonly isKilled: boolean };
}

export class CallChecker {
  readonly #pendingCalls = new Set<PendingCall>();

  begin(call: PendingCall): PendingCall {
    this.#pendingCalls.add(call);
    return call;
  }

  end(call: PendingCall): void {
    this.#pendingCalls.delete(call);
  }

  /** Returns true if every call with a deadline before `timeMs` has ended. */
  hasNoOverdueCalls(timeMs: number): boolean {
    for (const { deadlineMs, process } of this.#pendingCalls)
      if (deadlineMs < timeMs && process?.isKilled !== true) return false;
    return true;
  }
}
