/** A call that nobody has answered yet. */
export interface OpenCall {
  readonly description: string;
  readonly deadlineMs: number;
}

/** Every call is answered soon after its deadline, as long as its process runs (L6). */
export class CallChecker {
  readonly #open = new Set<OpenCall>();

  get openCount(): number {
    return this.#open.size;
  }

  begin(call: OpenCall): OpenCall {
    this.#open.add(call);
    return call;
  }

  end(call: OpenCall): void {
    this.#open.delete(call);
  }

  /** Whether every call that was due before this moment has been answered. */
  hasNoneDueBefore(momentMs: number): boolean {
    for (const { deadlineMs } of this.#open) if (deadlineMs < momentMs) return false;
    return true;
  }
}
