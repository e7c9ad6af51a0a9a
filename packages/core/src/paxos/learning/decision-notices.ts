/**
 * Determines when the leader sends a `decided` message (a *notice*). Under load, the next 2a
 * announces a decision at no extra cost, so only subscribed followers get a notice immediately. A
 * follower subscribes while a local caller waits for a slot to execute. The other followers are
 * told at the next tick at the latest. None of this affects safety, and a lost message only causes
 * a delay. See docs/decisions/0066.
 */
import { type LeaderView, sameBallot, zeroBallot } from '../ballot.ts';
import type { FollowerProgress } from '../follower-progress.ts';
import type { Outbox } from '../outbox.ts';
import type { Slot } from '../slot.ts';

/** How long the leader honors a `subscribe` message. */
const subscriptionMs = 1_000;
const renewalMs = subscriptionMs / 4;

/**
 * When the group has been idle for a tick, its next decisions, up to this many, are announced to
 * all followers immediately. Under light load, there may be no further 2a to carry them.
 */
const immediateNoticesMax = 8;

/** Tells the leader which followers need a `decided` message now. */
export class NoticeSchedule {
  readonly #tickMs: number;
  #decidedThrough: Slot = 0;
  #decidedAtMs = -Infinity;
  #decisionsSinceIdle = 0;
  /** Decisions up to this slot must be announced now, even to unsubscribed followers. */
  #dueThrough: Slot = 0;
  /** True if a notice may have become due since `onDecided`, other than by a new decision. */
  #hasChanged = false;

  constructor(tickMs: number) {
    this.#tickMs = tickMs;
  }

  /** False if no follower is due, given that the slots up to `through` are decided. */
  mayBeDue(through: Slot): boolean {
    return this.#hasChanged || through !== this.#decidedThrough;
  }

  /** The caller must then send a notice to each follower for which `isDue` is true. */
  onDecided(through: Slot, nowMs: number): void {
    this.#hasChanged = false;
    if (through === this.#decidedThrough) return;
    if (nowMs - this.#decidedAtMs >= this.#tickMs) this.#decisionsSinceIdle = 0;
    this.#decisionsSinceIdle += 1;
    if (this.#decisionsSinceIdle <= immediateNoticesMax) this.#dueThrough = through;
    this.#decidedThrough = through;
    this.#decidedAtMs = nowMs;
  }

  /** Makes the decisions up to `through` due for all followers. */
  flush(through: Slot): void {
    this.#dueThrough = through;
    this.#hasChanged = true;
  }

  onSubscribe(follower: FollowerProgress, nowMs: number): void {
    follower.subscribedUntilMs = nowMs + subscriptionMs;
    this.#hasChanged = true;
  }

  isDue({ announcedThrough, subscribedUntilMs }: FollowerProgress, nowMs: number): boolean {
    return announcedThrough < (nowMs < subscribedUntilMs ? this.#decidedThrough : this.#dueThrough);
  }
}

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
