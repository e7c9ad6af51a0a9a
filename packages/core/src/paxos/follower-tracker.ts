/** Tracks a leader's followers during one ballot, and sends each the proposals that it lacks. */
import type { Ballot } from './ballot.ts';
import type { Learner } from './learner.ts';
import { zeroDelayLinks } from './links/link-view.ts';
import type { Member, ReplicaId } from './membership.ts';
import type { Phase2a } from './messages.ts';
import type { Outbox } from './outbox.ts';
import { FollowerProgress } from './follower-progress.ts';
import type { PaxosSettings } from './settings.ts';
import type { Slot } from './slot.ts';
import type { Value } from './value.ts';

/** The part of the leader's state that is needed to build a 2a. */
export interface LeaderState {
  readonly ballot: Ballot;
  readonly proposedThrough: Slot;
  /** The value proposed or decided in `slot`, if it is in memory. */
  valueAt(slot: Slot): Value | undefined;
}

export class FollowerTracker {
  readonly #leader: LeaderState;
  readonly #settings: PaxosSettings;
  readonly #learner: Learner;
  readonly #followerIds: readonly ReplicaId[];
  /** The non-voting members. They are sent no 2a messages, and request decided values instead. */
  readonly #observers: readonly ReplicaId[];
  readonly #progress = new Map<ReplicaId, FollowerProgress>();
  /** The first slot that awaits a decision (0 if none), and when the wait began. */
  readonly #pendingDecision = { slot: 0, sinceMs: 0 };
  /** True if any follower is subscribed. Cached, because each slot reads it several times. */
  hasSubscribers = false;

  constructor(
    leader: LeaderState,
    settings: PaxosSettings,
    learner: Learner,
    others: readonly Member[],
  ) {
    this.#leader = leader;
    this.#settings = settings;
    this.#learner = learner;
    this.#followerIds = others.map(({ id }) => id);
    this.#observers = others.filter(({ role }) => role !== 'voter').map(({ id }) => id);
  }

  get count(): number {
    return this.#progress.size;
  }

  get all(): readonly FollowerProgress[] {
    return [...this.#progress.values()];
  }

  get byId(): ReadonlyMap<ReplicaId, FollowerProgress> {
    return this.#progress;
  }

  get(id: ReplicaId): FollowerProgress | undefined {
    return this.#progress.get(id);
  }

  /** Starts tracking a new ballot whose first slot is `base`. */
  beginBallot(base: Slot): void {
    const { limits, links = zeroDelayLinks, timings } = this.#settings;
    const resendMs = 4 * timings.heartbeatMs;
    const link = { links, bytesMax: limits.sendQueueBytesMax };
    for (const id of this.#followerIds)
      this.#progress.set(id, new FollowerProgress(id, base, resendMs, link));
  }

  clear(): void {
    this.#progress.clear();
    this.hasSubscribers = false;
  }

  subscribe(id: ReplicaId, untilMs: number): void {
    const progress = this.#progress.get(id);
    if (progress === undefined) return;
    progress.subscribedUntilMs = untilMs;
    this.hasSubscribers = true;
  }

  /** Followers that need the same 2a get the same object, so that it is encoded only once. */
  replicateToAll(nowMs: number, out: Outbox): void {
    let last2a: Phase2a | undefined;
    for (const progress of this.#progress.values())
      last2a = this.replicateTo(progress, nowMs, out, last2a);
  }

  /** Ends expired subscriptions, and retransmits to the followers that make no progress. */
  onTick(nowMs: number, out: Outbox): void {
    this.hasSubscribers = false;
    for (const progress of this.#progress.values()) {
      if (nowMs >= (progress.subscribedUntilMs ?? 0)) progress.subscribedUntilMs = undefined;
      else this.hasSubscribers = true;
      if (progress.rewindIfTimedOut(nowMs)) this.replicateTo(progress, nowMs, out);
    }
  }

  /**
   * Lets lagging followers vote on new slots before they have caught up, by raising their *base*:
   * the first slot in which the leader asks for their vote. For example, if slots 1 to 99 are
   * decided, a follower that is far behind gets base 100 in the next heartbeat. Its 2b can then
   * acknowledge all slots through 100 after voting only in slot 100. That is safe because the
   * earlier slots are decided.
   *
   * Does nothing until a proposal has waited a heartbeat interval for a decision. While the group
   * makes progress without these followers, their bandwidth is better spent on catching up.
   */
  raiseBasesIfStalled(nowMs: number): void {
    const { dispatchedThrough } = this.#learner;
    const { limits, timings } = this.#settings;
    const slot = dispatchedThrough < this.#leader.proposedThrough ? dispatchedThrough + 1 : 0;
    if (slot !== this.#pendingDecision.slot)
      Object.assign(this.#pendingDecision, { slot, sinceMs: nowMs });
    if (slot === 0 || nowMs - this.#pendingDecision.sinceMs < timings.heartbeatMs) return;
    for (const progress of this.#progress.values()) {
      const { acceptedThrough, executedThrough, hasReplied } = progress;
      const isFarBehind =
        dispatchedThrough - acceptedThrough > limits.voteAheadSlotsMax ||
        this.#leader.valueAt(acceptedThrough + 1) === undefined;
      // A 2b cannot acknowledge slots after a gap, so move the base past the gaps:
      // - A follower that is far behind skips all decided slots.
      // - Any other follower skips the decided slots that it has acknowledged, because it may have
      //   forgotten one of them in a restart.
      const skipThrough = Math.min(isFarBehind ? Infinity : acceptedThrough, dispatchedThrough);
      if (hasReplied && executedThrough < skipThrough)
        progress.base = Math.max(progress.base, skipThrough + 1);
    }
  }

  /** Marks the values of a catch-up reply as sent, so that no 2a repeats them. */
  onServedCatchUp(to: ReplicaId, fromSlot: Slot, values: readonly Value[], nowMs: number): void {
    const progress = this.#progress.get(to);
    if (progress === undefined || fromSlot > progress.nextSlot) return;
    for (const { bytes } of values.slice(progress.nextSlot - fromSlot)) {
      if (progress.nextSlot > this.#lastSendableSlot(progress)) return;
      progress.markSent(progress.nextSlot, nowMs, bytes.length);
    }
  }

  #lastSendableSlot({ acceptedThrough }: FollowerProgress): Slot {
    const { slotsInFlightMax } = this.#settings.limits;
    return Math.min(this.#leader.proposedThrough, acceptedThrough + 2 * slotsInFlightMax);
  }

  /**
   * Sends the unsent slots that fit in the follower's send window. Stops at the first value that is
   * not in memory; the follower must request that value itself. Reuses `last2a`, which must be from
   * the same step, if it fits. Returns the last 2a that was sent.
   */
  replicateTo(
    progress: FollowerProgress,
    nowMs: number,
    out: Outbox,
    last2a?: Phase2a,
  ): Phase2a | undefined {
    const { ballot } = this.#leader;
    const { base } = progress;
    if (progress.nextSlot < base || this.#observers.includes(progress.id)) return last2a;
    const last = this.#lastSendableSlot(progress);
    let message = last2a;
    while (progress.nextSlot <= last) {
      const slot = progress.nextSlot;
      const value = this.#leader.valueAt(slot);
      if (value === undefined || !progress.hasRoomFor(value.bytes.length)) break;
      progress.markSent(slot, nowMs, value.bytes.length);
      const decidedThrough = this.#learner.dispatchedThrough;
      progress.announcedThrough = decidedThrough;
      if (message?.slot !== slot || message.base !== base)
        message = { kind: '2a', ballot, base, slot, value, decidedThrough };
      out.send(progress.id, message);
    }
    return message;
  }
}
