import {
  type Input,
  isVoter,
  type LayerAbout,
  type LayerOutbox,
  type Membership,
  memberOf,
  othersOf,
  type ReplicaId,
  type ReplicaView,
  type StoreId,
} from '@rsl/core/protocol';
import type { Answer, Changing, Order, Word } from '../words.ts';
import { anyStore } from './change-rules.ts';
import { Changes } from './changes.ts';
import { Following } from './following.ts';
import { HandOver } from './hand-over.ts';
import { Peers } from './peers.ts';
import { Wishes } from './wishes.ts';

export interface ConversationParts {
  readonly about: LayerAbout;
  readonly out: LayerOutbox<Word, Order>;
  /** The one that it begins with. */
  readonly membership: Membership;
  readonly renewsLostStores: boolean;
  /** Of the protocol of the newest configuration. */
  view(): ReplicaView;
  /** To that protocol. */
  give(input: Input, nowMs: number): void;
  /** Without a vote: goes on to this configuration at once. */
  follow(next: Membership, nowMs: number): void;
}

/** How often others are told how far this replica is, and callers how far all are. */
const statusMs = 1_000;
/** A change of which its leader has said nothing for so long is over. */
const changingMs = 2.5 * statusMs;

/** What replicas say to each other about configurations: where the group is, and where it goes. */
export class Conversation {
  readonly #parts: ConversationParts;
  readonly #peers: Peers;
  readonly #following = new Following();
  readonly #changes: Changes;
  readonly #wishes: Wishes;
  #membership: Membership;
  #handOver: HandOver;
  #isMember: boolean;
  /** It was a member, and is none any more. */
  #retires = false;
  /** It ends soon, and can be a member again only when it has started again. */
  #isRetired = false;
  #toldMs = -Infinity;
  #toldThrough = 0;
  /** Callers were told of a change, and not yet of its end. */
  #isChangeTold = false;
  #heardOf: { readonly change: Changing; readonly atMs: number } | undefined;
  /** Nobody needs the members of the configuration before. */
  #isSettled = false;

  constructor(parts: ConversationParts) {
    const { about, membership, out, renewsLostStores } = parts;
    const { limits, self, store, timings } = about;
    this.#parts = parts;
    this.#peers = new Peers(timings);
    this.#membership = membership;
    this.#handOver = new HandOver(membership, self);
    this.#isMember = memberOf(membership, self, store) !== undefined;
    this.#wishes = new Wishes((order) => out.order(order));
    this.#changes = new Changes({
      self,
      membersMax: limits.membersMax,
      peers: this.#peers,
      renewsLostStores,
      say: (to, word, nowMs) => this.#say(to, word, nowMs),
      announce: (to) => this.#announce(to),
      meet: (peers) => out.add({ kind: 'meet', peers }),
      propose: (value, nowMs) => parts.give({ kind: 'propose', value }, nowMs),
    });
  }

  /** Who is no member has to ask for what is decided. */
  get isIdle(): boolean {
    const isSettled = this.#handOver.awaits.length === 0 && !this.#changes.hasOthers;
    const isChanging = !this.#wishes.isEmpty || !this.#changes.isIdle || this.#isChangeTold;
    return this.#isMember && isSettled && !isChanging;
  }

  heard(from: ReplicaId, nowMs: number): void {
    this.#peers.heard(from, nowMs);
  }

  onCall(answer: Answer, nowMs: number): void {
    const { limits } = this.#parts.about;
    this.#wishes.onCall(answer, this.#membership, limits.membersMax, nowMs);
  }

  /** Either may have missed a configuration, and nobody else may tell it (L7). */
  onConnection(peer: ReplicaId, up: boolean): void {
    if (!up) return this.#peers.left(peer);
    this.#peers.joined(peer);
    this.#sayStatus(peer);
  }

  /** A frame of another configuration, earlier or later (R6). */
  onElsewhere(from: ReplicaId, configuration: number, nowMs: number): void {
    if (this.#peers.shouldInform(from, nowMs)) this.#compare(from, configuration);
  }

  /** The replica is in this configuration from now on. */
  onStarted(next: Membership, nowMs: number): void {
    const { self, store } = this.#parts.about;
    const isMember = memberOf(next, self, store) !== undefined;
    if (isMember && !this.#isMember) this.#parts.out.order({ kind: 'returned' });
    this.#retires = !isMember && (this.#retires || this.#isMember);
    this.#isMember = isMember;
    this.#isRetired = this.#isRetired && !isMember;
    this.#membership = next;
    this.#handOver = new HandOver(next, self);
    this.#peers.onStarted(next);
    this.#changes.onStarted(next);
    this.#wishes.onStarted(next);
    this.#isSettled = false;
    this.#toldMs = -Infinity;
    this.onTick(nowMs);
  }

  // ---- words

  onWord(from: ReplicaId, word: Word, nowMs: number): void {
    this.#peers.heard(from, nowMs);
    switch (word.kind) {
      case 'status':
        this.#handOver.onStatus({ from, ...word });
        if (from === this.#parts.about.self) return;
        this.#peers.told(from, word.store, word.through, nowMs);
        return this.#compare(from, word.number);
      case 'announce':
        return this.#onAnnounced(from, word.membership, nowMs);
      case 'follow':
        this.#peers.told(from, word.store, word.through, nowMs);
        if (memberOf(this.#membership, from, word.store) === undefined) this.#peers.follows(from);
        this.#compare(from, word.number);
        return this.#lead(from);
      case 'led':
        return this.#onLed(from, word, nowMs);
      case 'change':
        return this.#changes.onWord(from, word, this.#parts.view(), nowMs);
      case 'waits':
        return this.#wishes.onWaits(word.ticket, word.of);
      case 'changing':
        this.#heardOf = { change: { wanted: word.wanted, waits: word.waits }, atMs: nowMs };
        return;
      case 'refused':
        return this.#wishes.onRefused(word);
    }
  }

  /** Whoever is behind is told; whoever is ahead tells once it hears that this one is not. */
  #compare(from: ReplicaId, number: number): void {
    if (number < this.#membership.number) this.#announce(from);
    else if (number > this.#membership.number) this.#sayStatus(from);
  }

  /** With a vote it learns its way to the stop; without one there is nothing to protect (R2). */
  #onAnnounced(from: ReplicaId, next: Membership, nowMs: number): void {
    const parts = this.#parts;
    if (next.number > this.#membership.number) {
      if (!isVoter(this.#membership, parts.about)) parts.follow(next, nowMs);
      const through = next.firstSlot - 1;
      parts.give({ kind: 'told', from, through, leader: undefined }, nowMs);
    }
    // Whoever is still on its way there says so when it has arrived: now it would hear this again.
    if (next.number <= this.#membership.number) this.#sayStatus(from);
  }

  #onLed(from: ReplicaId, { ballot, through }: Word & { kind: 'led' }, nowMs: number): void {
    if (this.#isMember) return;
    const isKnown = ballot.configuration === this.#membership.number && ballot.proposer > 0;
    const leader = isKnown ? { id: ballot.proposer, ballot } : undefined;
    if (isKnown) this.#following.onLed();
    this.#parts.give({ kind: 'told', from, through, leader }, nowMs);
  }

  #lead(to: ReplicaId): void {
    const { ballot, leader, promised, releasedThrough, role } = this.#parts.view();
    const of = role === 'phase2' ? ballot : (leader?.ballot ?? { ...promised, proposer: 0 });
    this.#parts.out.say(to, { kind: 'led', ballot: of, through: releasedThrough });
  }

  #announce(to: ReplicaId): void {
    this.#parts.out.reveal(to, { kind: 'announce', membership: this.#membership });
  }

  #sayStatus(to: ReplicaId): void {
    const { number } = this.#membership;
    const { releasedThrough: through } = this.#parts.view();
    this.#parts.out.reveal(to, { kind: 'status', number, store: this.#store, through });
  }

  /** Nobody counts on who is about to end. */
  get #store(): StoreId {
    return this.#isRetired ? anyStore : this.#parts.about.store;
  }

  #say(to: ReplicaId, word: Word, nowMs: number): void {
    if (to === this.#parts.about.self) this.onWord(to, word, nowMs);
    else this.#parts.out.say(to, word);
  }

  // ---- time

  onTick(nowMs: number): void {
    const view = this.#parts.view();
    const { awaits, isHeld } = this.#handOver;
    if (this.#handOver.shouldSay(view.releasedThrough)) this.#sayStatus(this.#parts.about.self);
    for (const to of this.#handOver.due(nowMs)) this.#announce(to);
    if (!this.#isMember) this.#follow(view, nowMs);
    const { leader } = view;
    const wishes = leader === undefined ? [] : this.#wishes.due(leader.ballot, nowMs);
    for (const wish of wishes) this.#say(leader?.id ?? 0, wish, nowMs);
    this.#changes.onTick(view, isHeld, nowMs);
    this.#wishes.settle(this.#membership, awaits, nowMs);
    if (this.#retires && awaits.length === 0) {
      this.#retires = false;
      this.#isRetired = true;
      this.#parts.out.order({ kind: 'retired', membership: this.#membership });
    }
    if (nowMs - this.#toldMs >= statusMs) this.#tell(view, awaits, nowMs);
    if (awaits.length > 0) return;
    if (!this.#isSettled) this.#onSettled();
    this.#changes.letGo(nowMs);
  }

  #onSettled(): void {
    this.#isSettled = true;
    if (this.#membership.number > 1) this.#parts.out.add({ kind: 'settled' });
  }

  /** Whoever follows without a vote is told at once, as a leader tells its members. */
  onTurnEnd(nowMs: number): void {
    const { releasedThrough, role } = this.#parts.view();
    if (role !== 'phase2' || !this.#changes.hasMore(releasedThrough)) return;
    for (const guest of this.#peers.guests) if (this.#peers.isUp(guest, nowMs)) this.#lead(guest);
  }

  #follow({ releasedThrough: through }: ReplicaView, nowMs: number): void {
    if (!this.#following.isDue(through, nowMs)) return;
    const { members, number } = this.#membership;
    const word: Word = { kind: 'follow', number, store: this.#store, through };
    for (const to of othersOf(members, this.#parts.about.self)) this.#parts.out.say(to, word);
  }

  #tell(view: ReplicaView, awaits: readonly ReplicaId[], nowMs: number): void {
    const { about, out } = this.#parts;
    const isNews = this.#toldMs === -Infinity;
    const seen = this.#peers.seen(nowMs);
    const change = this.#sayChange() ?? this.#heardChange(nowMs);
    this.#isChangeTold = change !== undefined;
    this.#toldMs = nowMs;
    if (view.releasedThrough !== this.#toldThrough || isNews) {
      this.#toldThrough = view.releasedThrough;
      for (const to of othersOf(this.#membership.members, about.self)) this.#sayStatus(to);
    }
    const known = { membership: this.#membership, seen, awaits, change };
    out.order({ kind: 'known', known });
  }

  /** The one that this leader works on: everybody hears of it. */
  #sayChange(): Changing | undefined {
    const change = this.#changes.current;
    if (change === undefined) return undefined;
    const { about, out } = this.#parts;
    const others = new Set([
      ...othersOf(this.#membership.members, about.self),
      ...this.#peers.guests,
    ]);
    for (const to of others) out.say(to, { kind: 'changing', ...change });
    return change;
  }

  #heardChange(nowMs: number): Changing | undefined {
    if (this.#heardOf === undefined || nowMs - this.#heardOf.atMs >= changingMs) return undefined;
    const { change } = this.#heardOf;
    return change.wanted.number > this.#membership.number ? change : undefined;
  }
}
