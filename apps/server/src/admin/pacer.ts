/**
 * Limits how often sockets may do some work, with a token bucket. Hosts take turns, and so do the
 * sockets of each host, so a flood from one host barely delays a health probe from another.
 */

const burstTurnsMax = 50;

type Host = string | undefined;

export class Pacer {
  readonly #turnsPerSecond: number;
  /** The map and its sets are in the order of the next turns. No set is empty. */
  readonly #waiting = new Map<Host, Set<() => void>>();
  #turns = burstTurnsMax;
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
    const ofHost = this.#waiting.get(host);
    ofHost?.delete(takeTurn);
    if (ofHost?.size === 0) this.#waiting.delete(host);
  }

  /** Grants one turn per pass of the event loop, so that the replica runs in between. */
  #schedule(): void {
    if (this.#isScheduled || this.#waiting.size === 0) return;
    this.#isScheduled = true;
    const nowMs = performance.now();
    const earned = ((nowMs - this.#refilledAtMs) * this.#turnsPerSecond) / 1_000;
    this.#refilledAtMs = nowMs;
    this.#turns = Math.min(burstTurnsMax, this.#turns + earned) - 1;
    if (this.#turns >= 0) setImmediate(() => this.#grant());
    else setTimeout(() => this.#grant(), (-1_000 * this.#turns) / this.#turnsPerSecond);
  }

  #grant(): void {
    this.#isScheduled = false;
    const [next] = this.#waiting;
    if (next === undefined) return;
    const [host, [takeTurn, ...others]] = next;
    this.#waiting.delete(host);
    if (others.length > 0) this.#waiting.set(host, new Set(others));
    takeTurn?.();
    this.#schedule();
  }
}
