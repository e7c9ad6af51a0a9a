/** Checks liveness for callers: every call ends soon after its deadline. */

export interface OpenCall {
  readonly description: string;
  readonly deadlineMs: number;
}

export class CallChecker {
  readonly #open = new Set<OpenCall>();

  begin(call: OpenCall): OpenCall {
    this.#open.add(call);
    return call;
  }

  end(call: OpenCall): void {
    this.#open.delete(call);
  }

  /** Returns true if every call with a deadline before `timeMs` has ended. */
  hasNoneDueBefore(timeMs: number): boolean {
    for (const { deadlineMs } of this.#open) if (deadlineMs < timeMs) return false;
    return true;
  }
}
