/** Checks liveness for callers: no API call stays pending long after its deadline. */

export interface PendingCall {
  readonly description: string;
  readonly deadlineMs: number;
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
    for (const { deadlineMs } of this.#pendingCalls) if (deadlineMs < timeMs) return false;
    return true;
  }
}
