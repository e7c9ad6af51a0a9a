import {
  type Input,
  isVoter,
  type LayerContext,
  type LayerOutbox,
  type Membership,
  memberOf,
  peerIdsOf,
  type ReplicaId,
  type ReplicaView,
  type StoreId,
} from '@rsl/core/protocol';
import type {
  ChangeSubmission,
  ActiveChange,
  ChangeNotification,
  ConfigMessage,
} from '../messages.ts';
import { anyStore } from './change-rules.ts';
import { ChangeCoordinator } from './change-coordinator.ts';
import { FollowTimer } from './follow-timer.ts';
import { ConfigAnnouncer } from './config-announcer.ts';
import { PeerTracker } from './peer-tracker.ts';
import { PendingChanges } from './pending-changes.ts';

export interface ConfigExchangeContext {
  readonly layerContext: LayerContext;
  readonly outbox: LayerOutbox<ConfigMessage, ChangeNotification>;
  /** The one that it begins with. */
  readonly membership: Membership;
  readonly renewsLostStores: boolean;
  /** Of the protocol of the newest configuration. */
  view(): ReplicaView;
  /** To that protocol. */
  stepProtocol(input: Input, nowMs: number): void;
  /** Without a vote: goes on to this configuration at once. */
  adoptConfiguration(next: Membership, nowMs: number): void;
}

/** How often others are told how far this replica is, and callers how far all are. */
const statusMs = 1_000;
/** A change of which its leader has said nothing for so long is over. */
const changingMs = 2.5 * statusMs;

/** What replicas say to each other about configurations: where the group is, and where it goes. */
export class ConfigExchange {
  readonly #parts: ConfigExchangeContext;
  readonly #peers: PeerTracker;
  readonly #following = new FollowTimer();
  readonly #changes: ChangeCoordinator;
  readonly #wishes: PendingChanges;
  #membership: Membership;
  #handOver: ConfigAnnouncer;
  #isMember: boolean;
  /** It was a member, and is none any more. */
  #retires = false;
  /** It ends soon, and can be a member again only when it has started again. */
  #isRetired = false;
  #toldMs = -Infinity;
  #toldThrough = 0;
  /** Callers were told of a change, and not yet of its end. */
  #isChangeTold = false;
  #heardOf: { readonly change: ActiveChange; readonly atMs: number } | undefined;
  /** Nobody needs the members of the configuration before. */
  #isSettled = false;

  constructor(parts: ConfigExchangeContext) {
    const { layerContext, membership, outbox, renewsLostStores } = parts;
    const { limits, self, store, timings } = layerContext;
    this.#parts = parts;
    this.#peers = new PeerTracker(timings);
    this.#membership = membership;
    this.#handOver = new ConfigAnnouncer(membership, self);
    this.#isMember = memberOf(membership, self, store) !== undefined;
    this.#wishes = new PendingChanges((order) => outbox.request(order));
    this.#changes = new ChangeCoordinator({
      self,
      membersMax: limits.membersMax,
      peers: this.#peers,
      renewsLostStores,
      send: (to, word, nowMs) => this.#say(to, word, nowMs),
      announce: (to) => this.#announce(to),
      setExtraPeers: (peers) => outbox.add({ kind: 'add-peers', peers }),
      propose: (value, nowMs) => parts.stepProtocol({ kind: 'propose', value }, nowMs),
    });
  }

  /** Who is no member has to ask for what is decided. */
  get isIdle(): boolean {
    const isSettled = this.#handOver.waitingFor.length === 0 && !this.#changes.hasNonMemberPeers;
    const isChanging = !this.#wishes.isEmpty || !this.#changes.isIdle || this.#isChangeTold;
    return this.#isMember && isSettled && !isChanging;
  }

  recordContact(from: ReplicaId, nowMs: number): void {
    this.#peers.recordContact(from, nowMs);
  }

  onSubmission(answer: ChangeSubmission, nowMs: number): void {
    const { limits } = this.#parts.layerContext;
    this.#wishes.submit(answer, this.#membership, limits.membersMax, nowMs);
  }

  /** Either may have missed a configuration, and nobody else may tell it (L7). */
  onConnection(peer: ReplicaId, up: boolean): void {
    if (!up) return this.#peers.onDisconnected(peer);
    this.#peers.onConnected(peer);
    this.#sayStatus(peer);
  }

  /** A frame of another configuration, earlier or later (R6). */
  onConfigurationMismatch(from: ReplicaId, configuration: number, nowMs: number): void {
    if (this.#peers.shouldInform(from, nowMs)) this.#compare(from, configuration);
  }

  /** The replica is in this configuration from now on. */
  onConfigurationStarted(next: Membership, nowMs: number): void {
    const { self, store } = this.#parts.layerContext;
    const isMember = memberOf(next, self, store) !== undefined;
    if (isMember && !this.#isMember) this.#parts.outbox.request({ kind: 'rejoined' });
    this.#retires = !isMember && (this.#retires || this.#isMember);
    this.#isMember = isMember;
    this.#isRetired = this.#isRetired && !isMember;
    this.#membership = next;
    this.#handOver = new ConfigAnnouncer(next, self);
    this.#peers.onConfigurationStarted(next);
    this.#changes.onConfigurationStarted(next);
    this.#wishes.onConfigurationStarted(next);
    this.#isSettled = false;
    this.#toldMs = -Infinity;
    this.onTick(nowMs);
  }

  // ---- words

  onMessage(from: ReplicaId, word: ConfigMessage, nowMs: number): void {
    this.#peers.recordContact(from, nowMs);
    switch (word.kind) {
      case 'status':
        this.#handOver.onStatus({ from, ...word });
        if (from === this.#parts.layerContext.self) return;
        this.#peers.recordStatus(from, word.store, word.through, nowMs);
        return this.#compare(from, word.number);
      case 'announce':
        return this.#onAnnounced(from, word.membership, nowMs);
      case 'follow':
        this.#peers.recordStatus(from, word.store, word.through, nowMs);
        if (memberOf(this.#membership, from, word.store) === undefined)
          this.#peers.addNonMember(from);
        this.#compare(from, word.number);
        return this.#lead(from);
      case 'leader-info':
        return this.#onLed(from, word, nowMs);
      case 'change':
        return this.#changes.onChangeRequest(from, word, this.#parts.view(), nowMs);
      case 'progress':
        return this.#wishes.onProgress(word.requestId, word.lagging);
      case 'change-status':
        this.#heardOf = { change: { target: word.target, lagging: word.lagging }, atMs: nowMs };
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
      if (!isVoter(this.#membership, parts.layerContext)) parts.adoptConfiguration(next, nowMs);
      const through = next.firstSlot - 1;
      parts.stepProtocol({ kind: 'decided-hint', from, through, leader: undefined }, nowMs);
    }
    // Whoever is still on its way there says so when it has arrived: now it would hear this again.
    if (next.number <= this.#membership.number) this.#sayStatus(from);
  }

  #onLed(
    from: ReplicaId,
    { ballot, through }: ConfigMessage & { kind: 'leader-info' },
    nowMs: number,
  ): void {
    if (this.#isMember) return;
    const isKnown = ballot.configuration === this.#membership.number && ballot.proposer > 0;
    const leader = isKnown ? { id: ballot.proposer, ballot } : undefined;
    if (isKnown) this.#following.onLeaderKnown();
    this.#parts.stepProtocol({ kind: 'decided-hint', from, through, leader }, nowMs);
  }

  #lead(to: ReplicaId): void {
    const { ballot, leader, promised, dispatchedThrough, role } = this.#parts.view();
    const of = role === 'phase2' ? ballot : (leader?.ballot ?? { ...promised, proposer: 0 });
    this.#parts.outbox.send(to, { kind: 'leader-info', ballot: of, through: dispatchedThrough });
  }

  #announce(to: ReplicaId): void {
    this.#parts.outbox.sendWhenDurable(to, { kind: 'announce', membership: this.#membership });
  }

  #sayStatus(to: ReplicaId): void {
    const { number } = this.#membership;
    const { dispatchedThrough: through } = this.#parts.view();
    this.#parts.outbox.sendWhenDurable(to, { kind: 'status', number, store: this.#store, through });
  }

  /** Nobody counts on who is about to end. */
  get #store(): StoreId {
    return this.#isRetired ? anyStore : this.#parts.layerContext.store;
  }

  #say(to: ReplicaId, word: ConfigMessage, nowMs: number): void {
    if (to === this.#parts.layerContext.self) this.onMessage(to, word, nowMs);
    else this.#parts.outbox.send(to, word);
  }

  // ---- time

  onTick(nowMs: number): void {
    const view = this.#parts.view();
    const { waitingFor, isQuorumCaughtUp } = this.#handOver;
    if (this.#handOver.shouldAckSelf(view.dispatchedThrough))
      this.#sayStatus(this.#parts.layerContext.self);
    for (const to of this.#handOver.takeDueRecipients(nowMs)) this.#announce(to);
    if (!this.#isMember) this.#follow(view, nowMs);
    const { leader } = view;
    const wishes = leader === undefined ? [] : this.#wishes.takeDueRequests(leader.ballot, nowMs);
    for (const wish of wishes) this.#say(leader?.id ?? 0, wish, nowMs);
    this.#changes.onTick(view, isQuorumCaughtUp, nowMs);
    this.#wishes.settle(this.#membership, waitingFor, nowMs);
    if (this.#retires && waitingFor.length === 0) {
      this.#retires = false;
      this.#isRetired = true;
      this.#parts.outbox.request({ kind: 'retired', membership: this.#membership });
    }
    if (nowMs - this.#toldMs >= statusMs) this.#tell(view, waitingFor, nowMs);
    if (waitingFor.length > 0) return;
    if (!this.#isSettled) this.#onSettled();
    this.#changes.releaseRemovedPeers(nowMs);
  }

  #onSettled(): void {
    this.#isSettled = true;
    if (this.#membership.number > 1) this.#parts.outbox.add({ kind: 'settled' });
  }

  /** Whoever follows without a vote is told at once, as a leader tells its members. */
  onTurnEnd(nowMs: number): void {
    const { dispatchedThrough, role } = this.#parts.view();
    if (role !== 'phase2' || !this.#changes.advanceDecided(dispatchedThrough)) return;
    for (const guest of this.#peers.nonMembers)
      if (this.#peers.isUp(guest, nowMs)) this.#lead(guest);
  }

  #follow({ dispatchedThrough: through }: ReplicaView, nowMs: number): void {
    if (!this.#following.isDue(through, nowMs)) return;
    const { members, number } = this.#membership;
    const word: ConfigMessage = { kind: 'follow', number, store: this.#store, through };
    for (const to of peerIdsOf(members, this.#parts.layerContext.self))
      this.#parts.outbox.send(to, word);
  }

  #tell(view: ReplicaView, awaits: readonly ReplicaId[], nowMs: number): void {
    const { layerContext, outbox } = this.#parts;
    const isNews = this.#toldMs === -Infinity;
    const seen = this.#peers.statuses(nowMs);
    const change = this.#sayChange() ?? this.#heardChange(nowMs);
    this.#isChangeTold = change !== undefined;
    this.#toldMs = nowMs;
    if (view.dispatchedThrough !== this.#toldThrough || isNews) {
      this.#toldThrough = view.dispatchedThrough;
      for (const to of peerIdsOf(this.#membership.members, layerContext.self)) this.#sayStatus(to);
    }
    const known = { membership: this.#membership, peers: seen, waitingFor: awaits, change };
    outbox.request({ kind: 'group-view', view: known });
  }

  /** The one that this leader works on: everybody hears of it. */
  #sayChange(): ActiveChange | undefined {
    const change = this.#changes.current;
    if (change === undefined) return undefined;
    const { layerContext, outbox } = this.#parts;
    const others = new Set([
      ...peerIdsOf(this.#membership.members, layerContext.self),
      ...this.#peers.nonMembers,
    ]);
    for (const to of others) outbox.send(to, { kind: 'change-status', ...change });
    return change;
  }

  #heardChange(nowMs: number): ActiveChange | undefined {
    if (this.#heardOf === undefined || nowMs - this.#heardOf.atMs >= changingMs) return undefined;
    const { change } = this.#heardOf;
    return change.target.number > this.#membership.number ? change : undefined;
  }
}
