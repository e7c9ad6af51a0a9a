/**
 * Lets the connections of one server take turns to retry commands that the group has refused for
 * lack of work budget. A refused attempt uses some of that budget too, so clients that all retried
 * at once could keep each other from ever succeeding.
 */

/** The delay doubles after each refusal. The longest is more than a budget needs to refill. */
const [delayMsMin, delayMsMax] = [2, 2_048];

export interface Retrier {
  /** Proposes the refused command again. Afterwards, the retrier calls `wait` or `leave`. */
  retry(): void;
}

export class RetryQueue {
  /** In order of arrival. Only the first one retries. */
  readonly #waiting = new Set<Retrier>();
  #first: Retrier | undefined;
  /** The latest delay of the first retrier, without jitter. */
  #delayMs = 0;
  #timer: NodeJS.Timeout | undefined;

  /**
   * Reports a refusal. A retrier that is already in the queue keeps its place, until it is refused
   * even after the longest delay. It then goes to the back, because it may never succeed: other
   * servers can keep the budget low, and the budget hardly refills while replicated time is frozen.
   */
  wait(retrier: Retrier): void {
    const isTurnOver = retrier === this.#first && this.#delayMs === delayMsMax;
    if (isTurnOver && this.#waiting.size > 1) this.leave(retrier);
    this.#waiting.add(retrier);
    if (retrier !== (this.#first ??= retrier)) return;
    this.#delayMs = Math.min(delayMsMax, Math.max(delayMsMin, 2 * this.#delayMs));
    // Add jitter, so that servers do not retry in step.
    const delayMs = this.#delayMs * (1 + Math.random() / 2);
    this.#timer = setTimeout(() => retrier.retry(), delayMs);
  }

  /**
   * Passes the turn on. If the retrier's attempt has failed, as in an outage, all others retry at
   * once, so that they do not wait for each other's timeouts.
   */
  leave(retrier: Retrier, hasFailed = false): void {
    if (!this.#waiting.delete(retrier) || retrier !== this.#first) return;
    clearTimeout(this.#timer);
    this.#first = undefined;
    this.#delayMs = 0;
    if (hasFailed) {
      const others = [...this.#waiting];
      this.#waiting.clear();
      for (const other of others) other.retry();
    } else {
      const [next] = this.#waiting;
      if (next !== undefined) this.wait(next);
    }
  }
}
