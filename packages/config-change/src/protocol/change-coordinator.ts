import {
  type Member,
  type Membership,
  memberOf,
  type PeerAddress,
  type ReplicaId,
  type ReplicaView,
  type Slot,
  type Value,
} from '@rsl/core/protocol';
import type { LaggingMember, ActiveChange, ConfigMessage } from '../messages.ts';
import { MembershipChange, type ChangeContext } from './membership-change.ts';
import {
  applyEdit,
  isRefusal,
  isEquivalentMembership,
  type Refusal,
  validateMembership,
} from './change-rules.ts';
import { LagTracker } from './lag-tracker.ts';
import type { PeerTracker } from './peer-tracker.ts';
import { type ChangeRequestKey, RefusalCache } from './refusal-cache.ts';

export interface ChangeCoordinatorContext {
  readonly self: ReplicaId;
  readonly membersMax: number;
  readonly peers: PeerTracker;
  readonly renewsLostStores: boolean;
  send(to: ReplicaId, word: ConfigMessage, nowMs: number): void;
  /** It is behind, and asks for what has happened. */
  announce(to: ReplicaId): void;
  /** Keep connections with these, who are no members. */
  setExtraPeers(peers: readonly PeerAddress[]): void;
  propose(value: Value, nowMs: number): void;
}

/** When whoever is up must have been heard, and so much later, a leader knows who is. */
const settleMs = 500;
const waitsMs = 250;

/** What a leader does for the next configuration, one at a time. */
export class ChangeCoordinator {
  readonly #parts: ChangeCoordinatorContext;
  readonly #pace = new LagTracker();
  readonly #refusals = new RefusalCache();
  #change: MembershipChange | undefined;
  #waits: readonly LaggingMember[] = [];
  #ledSinceMs = Infinity;
  #toldMs = -Infinity;
  #pushed: Slot = 0;
  /** Members of configurations before, until they are not needed (R5) and have ended. */
  #old: readonly PeerAddress[] = [];
  /** Those to come. */
  #new: readonly PeerAddress[] = [];

  constructor(parts: ChangeCoordinatorContext) {
    this.#parts = parts;
  }

  get isIdle(): boolean {
    return this.#change === undefined;
  }

  /** It keeps connections with some that are no members. */
  get hasNonMemberPeers(): boolean {
    return this.#old.length + this.#new.length > 0;
  }

  get current(): ActiveChange | undefined {
    return this.#change && { target: this.#change.target, lagging: this.#waits };
  }

  /** True once for every slot that was decided since, and when it has begun to lead. */
  advanceDecided(decidedThrough: Slot): boolean {
    const isMore = decidedThrough > this.#pushed;
    this.#pushed = decidedThrough;
    return isMore;
  }

  onConfigurationStarted({ members, previous }: Membership): void {
    const ids = new Set(members.map(({ id }) => id));
    this.#change = undefined;
    this.#ledSinceMs = Infinity;
    const before = [...this.#old, ...previous];
    this.#meet(
      before.filter(({ id }) => !ids.has(id)),
      [],
    );
  }

  /** Nobody needs those of the configuration before any more, but their clients do. */
  releaseRemovedPeers(nowMs: number): void {
    if (this.#old.length === 0) return;
    const left = this.#old.filter(({ id }) => this.#parts.peers.isConnectedOrUp(id, nowMs));
    if (left.length < this.#old.length) this.#meet(left, this.#new);
  }

  #meet(old: readonly PeerAddress[], others: readonly PeerAddress[]): void {
    if (old.length + others.length + this.#old.length + this.#new.length === 0) return;
    this.#old = old;
    this.#new = others;
    this.#parts.setExtraPeers([...old, ...others]);
  }

  onChangeRequest(
    from: ReplicaId,
    word: ConfigMessage & { readonly kind: 'change' },
    view: ReplicaView,
    nowMs: number,
  ): void {
    if (view.role !== 'phase2') return;
    const { requestId, target } = word;
    // Whoever asks for it has not seen yet what has come of it.
    if (target.number <= view.membership.number) return this.#parts.announce(from);
    const why = this.#refusals.get(from, word, nowMs) ?? this.#refusal(word, view);
    if (why !== undefined) return this.#sayRefused(from, { requestId, target }, why, nowMs);
    if (this.#change === undefined) this.#begin(new MembershipChange(word), view.membership);
    if (isEquivalentMembership(this.#change?.target ?? target, target))
      this.#change?.addRequester(from, requestId, nowMs);
  }

  #refusal(
    { target }: ConfigMessage & { kind: 'change' },
    { membership }: ReplicaView,
  ): Refusal | undefined {
    const { number } = membership;
    if (target.number !== number + 1) {
      const rule = 'follows-the-newest';
      return { rule, reason: `this is configuration ${number}, and ${target.number} is wanted` };
    }
    if (this.#change?.isAutomatic === true) this.#forget();
    if (this.#change !== undefined && !isEquivalentMembership(this.#change.target, target)) {
      return { rule: 'one-at-a-time', reason: 'another change is being made; ask again after it' };
    }
    return validateMembership(target, this.#parts.membersMax);
  }

  onTick(view: ReplicaView, isHeld: boolean, nowMs: number): void {
    if (view.role !== 'phase2') {
      this.#ledSinceMs = Infinity;
      this.#pushed = 0;
      return this.#forget();
    }
    if (this.#ledSinceMs === Infinity) this.#ledSinceMs = nowMs;
    this.#pace.record(view.dispatchedThrough, nowMs);
    const scene = this.#scene(view, nowMs);
    if (this.#change === undefined) return this.#renewOne(scene);
    if (this.#change.isExpired(nowMs)) return this.#forget();
    this.#work(this.#change, scene, isHeld);
  }

  #work(change: MembershipChange, scene: ChangeContext, isHeld: boolean): void {
    const { nowMs } = scene;
    this.#waits = change.laggingMembers(scene);
    const why = change.checkQuorum(scene);
    // Who slept has heard nobody for long; and a stop that is under way may still be decided.
    const settledMs = scene.peers.silentMsMax + settleMs;
    const canRefuse =
      scene.freeSlots > 0 &&
      nowMs - Math.max(this.#ledSinceMs, change.firstRequestedMs) >= settledMs;
    if (why !== undefined && canRefuse) return this.#refuse(change, why, nowMs);
    if (this.#waits.length === 0 && why === undefined && isHeld && scene.freeSlots > 0) {
      return this.#parts.propose(change.createStopValue(scene), nowMs);
    }
    if (nowMs - this.#toldMs < waitsMs) return;
    this.#toldMs = nowMs;
    for (const [to, requestId] of change.requesters) {
      this.#parts.send(to, { kind: 'progress', requestId, lagging: this.#waits }, nowMs);
    }
  }

  #refuse(change: MembershipChange, why: Refusal, nowMs: number): void {
    this.#forget();
    const { requesters, target } = change;
    for (const [to, requestId] of requesters)
      this.#sayRefused(to, { requestId, target }, why, nowMs);
  }

  #sayRefused(to: ReplicaId, ask: ChangeRequestKey, why: Refusal, nowMs: number): void {
    this.#refusals.record(to, ask, why, nowMs);
    this.#parts.send(to, { kind: 'refused', requestId: ask.requestId, ...why }, nowMs);
  }

  #begin(change: MembershipChange, current: Membership): void {
    this.#change = change;
    const isNew = ({ id, store }: Member): boolean => memberOf(current, id, store) === undefined;
    this.#meet(this.#old, change.target.members.filter(isNew));
  }

  #forget(): void {
    if (this.#change === undefined) return;
    this.#change = undefined;
    this.#waits = [];
    this.#meet(this.#old, []);
  }

  /** A member has come back with another store, and follows: it takes its own place (S2). */
  #renewOne({ current, nowMs, peers, self }: ChangeContext): void {
    if (!this.#parts.renewsLostStores) return;
    const lost = current.members.find(({ id }) => {
      const store = peers.get(id)?.store;
      const isAnother = store !== undefined && memberOf(current, id, store) === undefined;
      return isAnother && peers.isUp(id, nowMs);
    });
    if (lost === undefined) return;
    const target = applyEdit(current, { renew: [lost.id] }, this.#parts.membersMax);
    if (isRefusal(target)) return;
    this.#begin(new MembershipChange({ target, isForced: false, isAutomatic: true }), current);
    this.#change?.addRequester(self, 0, nowMs);
  }

  #scene(
    { membership: current, dispatchedThrough, freeSlots }: ReplicaView,
    nowMs: number,
  ): ChangeContext {
    const { peers, self } = this.#parts;
    const decidedThrough = dispatchedThrough;
    return { self, current, decidedThrough, peers, lagTracker: this.#pace, nowMs, freeSlots };
  }
}
