/**
 * The timeout for a reply over a possibly slow connection. Halfway through, the timer pauses for as
 * long as the message is still in transit. The second half is left for the peer's answer.
 */
import type { ReplicaId } from '../membership.ts';
import type { LinkDirection, LinkView } from './link-view.ts';

/** A timeout that pauses while its message is still in transit. */
export class TransferTimer {
  readonly #links: LinkView;
  readonly #direction: LinkDirection;
  #startMs = 0;
  #sentAtMs = 0;
  #wasInTransit = false;
  /** The total time for which the timer has been paused. The caller may reset it. */
  pausedMs = 0;

  constructor(links: LinkView, direction: LinkDirection) {
    this.#links = links;
    this.#direction = direction;
  }

  /**
   * Starts or restarts the timer. `sentAtMs` is when the message was sent. If the exact time is
   * unknown, pass a later time, never an earlier one.
   */
  start(nowMs: number, sentAtMs = nowMs): void {
    this.#startMs = nowMs;
    this.#sentAtMs = sentAtMs;
    this.#wasInTransit = false;
  }

  /**
   * True if the timeout has expired. Call it on every tick while waiting. Without a `peer`, the
   * timer never pauses.
   */
  hasExpired(peer: ReplicaId | undefined, timeoutMs: number, nowMs: number): boolean {
    const pastHalfMs = nowMs - this.#startMs - timeoutMs / 2;
    if (pastHalfMs < 0) return false;
    if (peer === undefined || !this.#links.isInTransit(peer, this.#direction, this.#sentAtMs))
      return nowMs - this.#startMs >= timeoutMs;
    // Pause by moving the start time forward. Skip this the first time, when `isInTransit` may be
    // true only because the peer has not yet been asked whether the message has arrived.
    if (this.#wasInTransit) {
      this.#startMs += pastHalfMs;
      this.pausedMs += pastHalfMs;
    }
    this.#wasInTransit = true;
    return false;
  }
}
