/**
 * A token-bucket rate limiter for work on sockets. Each token grants one *turn*, which runs one
 * callback. Turns are granted round-robin among remote hosts, so a flood from one host barely
 * delays a health probe from another.
 */

const burstTurnsMax = 50;

type Host = string | undefined;

export class Pacer {
  readonly #turnsPerSecond: number;
  /** The waiting callbacks of each host, in the order in which they will run. No set is empty. */
  readonly #waiting = new Map<Host, Set<() => void>>();
  #tokens = burstTurnsMax;
  #refilledAtMs = performance.now();
  #isScheduled = false;

  constructor(turnsPerSecond: number) {
    this.#turnsPerSecond = turnsPerSecond;
  }

  request(host: Host, takeTurn: () => void): void {
    this.#waiting.set(host, (this.#waiting.get(host) ?? new Set<() => void>()).add(takeTurn));
    this.#schedule();
  }

  cancel(host: Host, takeTurn: () => void): void {
    const callbacks = this.#waiting.get(host);
    callbacks?.delete(takeTurn);
    if (callbacks?.size === 0) this.#waiting.delete(host);
  }

  /** Schedules the next turn for a later event loop pass, so that the replica runs in between. */
  #schedule(): void {
    if (this.#isScheduled || this.#waiting.size === 0) return;
    this.#isScheduled = true;
    const nowMs = performance.now();
    const earned = ((nowMs - this.#refilledAtMs) * this.#turnsPerSecond) / 1_000;
    this.#refilledAtMs = nowMs;
    this.#tokens = Math.min(burstTurnsMax, this.#tokens + earned) - 1;
    const missingTokens = -this.#tokens;
    if (missingTokens <= 0) setImmediate(() => this.#grant());
    else setTimeout(() => this.#grant(), (1_000 * missingTokens) / this.#turnsPerSecond);
  }

  #grant(): void {
    this.#isScheduled = false;
    const [next] = this.#waiting;
    if (next === undefined) return;
    const [host, callbacks] = next;
    const [takeTurn, ...others] = callbacks;
    // Move the host to the back of the queue.
    this.#waiting.delete(host);
    if (others.length > 0) this.#waiting.set(host, new Set(others));
    takeTurn?.();
    this.#schedule();
  }
}
