/**
 * Asks the leader for a `decided` message after each decision. Otherwise a follower learns of it
 * from the next 2a or heartbeat, which costs nothing extra. A follower subscribes while a local
 * caller waits for a slot to execute. None of this affects safety, and a lost message only causes
 * a delay. See docs/decisions/fewer-messages-and-ticks.md.
 */
import { type LeaderView, sameBallot, zeroBallot } from '../ballot.ts';
import type { Outbox } from '../outbox.ts';

/** How long the leader honors a `subscribe` message. */
export const subscriptionMs = 1_000;
const renewalMs = subscriptionMs / 4;

/** Sends a follower's `subscribe` messages. */
export class DecisionSubscription {
  #ballot = zeroBallot;
  #sentAtMs = -Infinity;

  /** Starts or renews the subscription. Call while a local caller waits for a slot to execute. */
  renewIfDue({ ballot, id }: LeaderView, nowMs: number, out: Outbox): void {
    if (sameBallot(ballot, this.#ballot) && nowMs - this.#sentAtMs < renewalMs) return;
    this.#ballot = ballot;
    this.#sentAtMs = nowMs;
    out.send(id, { kind: 'subscribe' });
  }
}
