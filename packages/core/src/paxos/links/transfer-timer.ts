/**
 * The timeout for a message that may take long to cross a link. Halfway through, the timer pauses
 * for as long as the message is in transit. The second half is left for the peer's answer.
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
  /** How long the timer has been paused. Its owner may reset this sum. */
  pausedMs = 0;

  constructor(links: LinkView, direction: LinkDirection) {
    this.#links = links;
    this.#direction = direction;
  }

  /** `sentAtMs` must not be earlier than the time at which the awaited message was sent. */
  start(nowMs: number, sentAtMs = nowMs): void {
    this.#startMs = nowMs;
    this.#sentAtMs = sentAtMs;
    this.#wasInTransit = false;
  }

  /** Call on every tick while waiting. Without a `peer`, the timer never pauses. */
  hasExpired(peer: ReplicaId | undefined, timeoutMs: number, nowMs: number): boolean {
    const pastHalfMs = nowMs - this.#startMs - timeoutMs / 2;
    if (pastHalfMs < 0) return false;
    if (peer === undefined || !this.#links.isInTransit(peer, this.#direction, this.#sentAtMs))
      return nowMs - this.#startMs >= timeoutMs;
    // The first answer only means that no probe has returned yet. It must not delay a resend.
    if (this.#wasInTransit) {
      this.#startMs += pastHalfMs;
      this.pausedMs += pastHalfMs;
    }
    this.#wasInTransit = true;
    return false;
  }
}
