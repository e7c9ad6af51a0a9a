/**
 * Keeps a slow slot from looking like a lost quorum. The leader executes a slot first and sends no
 * heartbeats meanwhile. The followers then execute the same slot, and send no replies meanwhile.
 * Together, these pauses can exceed the leader's timeout although each is shorter than the election
 * timeout. The leader therefore gives the followers time in proportion to its own execution time.
 */

/** Followers may take this many times as long as the leader. */
const slowdownMax = 3;
/** The longest grace period, in election timeouts. It delays the replacement of a failed leader. */
const timeoutsMax = 10;

export class ExecutionGrace {
  /** When the oldest slot whose execution has not been reported was dispatched. */
  #dispatchedAtMs: number | undefined;
  #endMs = -Infinity;

  onDispatched(nowMs: number): void {
    this.#dispatchedAtMs ??= nowMs;
  }

  /** Only new decisions extend the grace period, so it ends soon after a quorum is really lost. */
  onExecuted(electionTimeoutMs: number, nowMs: number): void {
    const tookMs = nowMs - (this.#dispatchedAtMs ?? nowMs);
    this.#dispatchedAtMs = undefined;
    // After this long, every follower's election timer has expired, so waiting would be useless.
    if (tookMs > 2 * electionTimeoutMs) return;
    this.#endMs = Math.max(this.#endMs, nowMs + slowdownMax * Math.min(tookMs, electionTimeoutMs));
  }

  /**
   * Handles a pause that the state machine has warned of. All replicas then pause together, so
   * waiting is useful even after a long pause. Returns the rest of the grace period.
   */
  onSlowExecution(tookMs: number, electionTimeoutMs: number, nowMs: number): number {
    const graceMs = Math.min(slowdownMax * tookMs, timeoutsMax * electionTimeoutMs);
    this.#endMs = Math.max(this.#endMs, nowMs + graceMs);
    return this.#endMs - nowMs;
  }

  isActive(nowMs: number): boolean {
    return nowMs < this.#endMs;
  }
}
