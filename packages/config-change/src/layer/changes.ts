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
import type { Awaited, Changing, Word } from '../words.ts';
import { Change, type Scene } from './change.ts';
import { edited, isRefusal, isSame, type Refusal, refusalOf } from './change-rules.ts';
import { Pace } from './pace.ts';
import type { Peers } from './peers.ts';
import { type Ask, Refusals } from './refusals.ts';

export interface ChangesParts {
  readonly self: ReplicaId;
  readonly membersMax: number;
  readonly peers: Peers;
  readonly renewsLostStores: boolean;
  say(to: ReplicaId, word: Word, nowMs: number): void;
  /** It is behind, and asks for what has happened. */
  announce(to: ReplicaId): void;
  /** Keep connections with these, who are no members. */
  meet(peers: readonly PeerAddress[]): void;
  propose(value: Value, nowMs: number): void;
}

/** When whoever is up must have been heard, and so much later, a leader knows who is. */
const settleMs = 500;
const waitsMs = 250;

/** What a leader does for the next configuration, one at a time. */
export class Changes {
  readonly #parts: ChangesParts;
  readonly #pace = new Pace();
  readonly #refusals = new Refusals();
  #change: Change | undefined;
  #waits: readonly Awaited[] = [];
  #ledSinceMs = Infinity;
  #toldMs = -Infinity;
  #pushed: Slot = 0;
  /** Members of configurations before, until they are not needed (R5) and have ended. */
  #old: readonly PeerAddress[] = [];
  /** Those to come. */
  #new: readonly PeerAddress[] = [];

  constructor(parts: ChangesParts) {
    this.#parts = parts;
  }

  get isIdle(): boolean {
    return this.#change === undefined;
  }

  /** It keeps connections with some that are no members. */
  get hasOthers(): boolean {
    return this.#old.length + this.#new.length > 0;
  }

  get current(): Changing | undefined {
    return this.#change && { wanted: this.#change.wanted, waits: this.#waits };
  }

  /** True once for every slot that was decided since, and when it has begun to lead. */
  hasMore(decidedThrough: Slot): boolean {
    const isMore = decidedThrough > this.#pushed;
    this.#pushed = decidedThrough;
    return isMore;
  }

  onStarted({ members, previous }: Membership): void {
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
  letGo(nowMs: number): void {
    if (this.#old.length === 0) return;
    const left = this.#old.filter(({ id }) => this.#parts.peers.isThere(id, nowMs));
    if (left.length < this.#old.length) this.#meet(left, this.#new);
  }

  #meet(old: readonly PeerAddress[], others: readonly PeerAddress[]): void {
    if (old.length + others.length + this.#old.length + this.#new.length === 0) return;
    this.#old = old;
    this.#new = others;
    this.#parts.meet([...old, ...others]);
  }

  onWord(
    from: ReplicaId,
    word: Word & { readonly kind: 'change' },
    view: ReplicaView,
    nowMs: number,
  ): void {
    if (view.role !== 'phase2') return;
    const { ticket, wanted } = word;
    // Whoever asks for it has not seen yet what has come of it.
    if (wanted.number <= view.membership.number) return this.#parts.announce(from);
    const why = this.#refusals.of(from, word, nowMs) ?? this.#refusal(word, view);
    if (why !== undefined) return this.#sayRefused(from, { ticket, wanted }, why, nowMs);
    if (this.#change === undefined) this.#begin(new Change(word), view.membership);
    if (isSame(this.#change?.wanted ?? wanted, wanted)) this.#change?.askedBy(from, ticket, nowMs);
  }

  #refusal(
    { wanted }: Word & { kind: 'change' },
    { membership }: ReplicaView,
  ): Refusal | undefined {
    const { number } = membership;
    if (wanted.number !== number + 1) {
      const rule = 'follows-the-newest';
      return { rule, why: `this is configuration ${number}, and ${wanted.number} is wanted` };
    }
    if (this.#change?.isAutomatic === true) this.#forget();
    if (this.#change !== undefined && !isSame(this.#change.wanted, wanted)) {
      return { rule: 'one-at-a-time', why: 'another change is being made; ask again after it' };
    }
    return refusalOf(wanted, this.#parts.membersMax);
  }

  onTick(view: ReplicaView, isHeld: boolean, nowMs: number): void {
    if (view.role !== 'phase2') {
      this.#ledSinceMs = Infinity;
      this.#pushed = 0;
      return this.#forget();
    }
    if (this.#ledSinceMs === Infinity) this.#ledSinceMs = nowMs;
    this.#pace.note(view.releasedThrough, nowMs);
    const scene = this.#scene(view, nowMs);
    if (this.#change === undefined) return this.#renewOne(scene);
    if (this.#change.isForgotten(nowMs)) return this.#forget();
    this.#work(this.#change, scene, isHeld);
  }

  #work(change: Change, scene: Scene, isHeld: boolean): void {
    const { nowMs } = scene;
    this.#waits = change.waits(scene);
    const why = change.refusal(scene);
    // Who slept has heard nobody for long; and a stop that is under way may still be decided.
    const settledMs = scene.peers.silentMsMax + settleMs;
    const canRefuse =
      scene.room > 0 && nowMs - Math.max(this.#ledSinceMs, change.sinceMs) >= settledMs;
    if (why !== undefined && canRefuse) return this.#refuse(change, why, nowMs);
    if (this.#waits.length === 0 && why === undefined && isHeld && scene.room > 0) {
      return this.#parts.propose(change.stop(scene), nowMs);
    }
    if (nowMs - this.#toldMs < waitsMs) return;
    this.#toldMs = nowMs;
    for (const [to, ticket] of change.askers) {
      this.#parts.say(to, { kind: 'waits', ticket, of: this.#waits }, nowMs);
    }
  }

  #refuse(change: Change, why: Refusal, nowMs: number): void {
    this.#forget();
    const { askers, wanted } = change;
    for (const [to, ticket] of askers) this.#sayRefused(to, { ticket, wanted }, why, nowMs);
  }

  #sayRefused(to: ReplicaId, ask: Ask, why: Refusal, nowMs: number): void {
    this.#refusals.note(to, ask, why, nowMs);
    this.#parts.say(to, { kind: 'refused', ticket: ask.ticket, ...why }, nowMs);
  }

  #begin(change: Change, current: Membership): void {
    this.#change = change;
    const isNew = ({ id, store }: Member): boolean => memberOf(current, id, store) === undefined;
    this.#meet(this.#old, change.wanted.members.filter(isNew));
  }

  #forget(): void {
    if (this.#change === undefined) return;
    this.#change = undefined;
    this.#waits = [];
    this.#meet(this.#old, []);
  }

  /** A member has come back with another store, and follows: it takes its own place (S2). */
  #renewOne({ current, nowMs, peers, self }: Scene): void {
    if (!this.#parts.renewsLostStores) return;
    const lost = current.members.find(({ id }) => {
      const store = peers.of(id)?.store;
      const isAnother = store !== undefined && memberOf(current, id, store) === undefined;
      return isAnother && peers.isUp(id, nowMs);
    });
    if (lost === undefined) return;
    const wanted = edited(current, { renew: [lost.id] }, this.#parts.membersMax);
    if (isRefusal(wanted)) return;
    this.#begin(new Change({ wanted, isForced: false, isAutomatic: true }), current);
    this.#change?.askedBy(self, 0, nowMs);
  }

  #scene({ membership: current, releasedThrough, room }: ReplicaView, nowMs: number): Scene {
    const { peers, self } = this.#parts;
    const decidedThrough = releasedThrough;
    return { self, current, decidedThrough, peers, pace: this.#pace, nowMs, room };
  }
}
