/**
 * The timeout for a reply over a possibly slow connection. The first half of the timeout is for
 * delivering the message, and the second half is for the peer's answer. For example, if the timeout
 * is 200 ms and delivery takes 500 ms, the timer pauses from 100 ms to 500 ms, and expires at about
 * 600 ms.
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

  /** Starts or restarts the timer. The message must have been sent at or before `sentAtMs`. */
  start(nowMs: number, sentAtMs = nowMs): void {
    this.#startMs = nowMs;
    this.#sentAtMs = sentAtMs;
    this.#wasInTransit = false;
  }

  /**
   * True if the timeout has expired. Call it on every tick while waiting. Without a `peer`, the
   * timer never pauses.
   */
  pollExpiry(peer: ReplicaId | undefined, timeoutMs: number, nowMs: number): boolean {
    const pastHalfMs = nowMs - this.#startMs - timeoutMs / 2;
    if (pastHalfMs < 0) return false;
    if (peer === undefined || !this.#links.pollTransit(peer, this.#direction, this.#sentAtMs))
      return nowMs - this.#startMs >= timeoutMs;
    // The first call of `pollTransit` may only have started a probe of the link. Pause from the
    // second call on, by moving the start time forward.
    if (this.#wasInTransit) {
      this.#startMs += pastHalfMs;
      this.pausedMs += pastHalfMs;
    }
    this.#wasInTransit = true;
    return false;
  }
}
