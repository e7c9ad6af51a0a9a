/** Checks liveness for callers: no API call stays pending long after its deadline. */

export interface OpenCall {
  readonly description: string;
  readonly deadlineMs: number;
}

export class CallChecker {
  readonly #pendingCalls = new Set<OpenCall>();

  begin(call: OpenCall): OpenCall {
    this.#pendingCalls.add(call);
    return call;
  }

  end(call: OpenCall): void {
    this.#pendingCalls.delete(call);
  }

  /** Returns true if every call with a deadline before `timeMs` has ended. */
  hasNoneDueBefore(timeMs: number): boolean {
    for (const { deadlineMs } of this.#pendingCalls) if (deadlineMs < timeMs) return false;
    return true;
  }
}
