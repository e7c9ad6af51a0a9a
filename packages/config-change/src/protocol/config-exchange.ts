/**
 * Exchanges configuration messages with peers, and reports group state to the application.
 *
 * - A *stop* is the log value that ends a configuration.
 * - A *dispatched* slot is decided and queued to execute.
 * - A member is identified by its replica ID and its *store ID*, the random ID of its current log.
 * - A `status` message reports the sender's configuration number and its last dispatched slot.
 * - The *hand-over* to a new configuration is complete once all of its members have caught up.
 */
import type { Member, Membership, ReplicaId, StoreId } from '@rsl/core';
import { Quorum } from '@rsl/core/internal';
import {
  type Input,
  isVoter,
  type WrapperContext,
  memberOf,
  peerIdsOf,
  type ReplicaView,
} from '@rsl/core/protocol';
import type { ChangeSubmission, ActiveChange, ConfigMessage } from '../messages.ts';
import {
  applyEdit,
  changesOnlyStoreIdOf,
  isEmptyEdit,
  isRefusal,
  placeholderStoreId,
  isSameServer,
} from './change-rules.ts';
import type { ChangeOutbox } from './change-outbox.ts';
import { ChangeCoordinator } from './change-coordinator.ts';
import type { ChangeTimeouts } from './change-timeouts.ts';
import { PollTimer } from './poll-timer.ts';
import { ConfigAnnouncer } from './config-announcer.ts';
import { ExtraPeers } from './extra-peers.ts';
import { PeerTracker } from './peer-tracker.ts';
import { PendingChanges } from './pending-changes.ts';

export interface ConfigExchangeContext {
  readonly replica: WrapperContext;
  readonly outbox: ChangeOutbox;
  readonly membership: Membership;
  /** If true, a member that restarts with a new store ID automatically regains its vote. */
  readonly renewsLostStores: boolean;
  readonly timeouts: ChangeTimeouts;
  /** The state of the current configuration's Paxos instance. */
  view(): ReplicaView;
  stepProtocol(input: Input, nowMs: number): void;
  /**
   * Switches to `next` before this replica has learned the stop value. A voter must not do this
   * while peers may still need its votes in the current configuration.
   */
  adoptConfiguration(next: Membership, nowMs: number): void;
}

/** How often this replica reports its status to its peers and to the application. */
const statusIntervalMs = 1_000;
/** A change is assumed to have ended if its leader sends no `change-status` for this long. */
const changeStatusTtlMs = 2.5 * statusIntervalMs;

/** True if the group runs a release of the state machine's code that this replica cannot run. */
export const lacksRelease = ({ firstUsableSnapshotSlot = () => 0 }: WrapperContext): boolean =>
  firstUsableSnapshotSlot() === undefined;

export class ConfigExchange {
  readonly #context: ConfigExchangeContext;
  readonly #peers: PeerTracker;
  readonly #pollTimer = new PollTimer();
  readonly #coordinator: ChangeCoordinator;
  readonly #extraPeers: ExtraPeers;
  readonly #pending: PendingChanges;
  #membership: Membership;
  #announcer: ConfigAnnouncer;
  #isMember: boolean;
  /**
   * False while this replica may be replaying changes that were made before it started. Those do
   * not retire it, because the operator may have started it in order to add it again.
   */
  #hasSeenLeader: boolean;
  /** This replica's last entry in a configuration, if it was removed while it was running. */
  #removedAs: Member | undefined;
  /** Since when the removed replica has been neither needed by a member nor named by a change. */
  #unneededSinceMs = Infinity;
  /** True while a pending change adds the removed replica again. */
  #isReturning = false;
  /** This replica was removed and will shut down. No change can add it back until it restarts. */
  #isRetired = false;
  #reportedAtMs = -Infinity;
  /** The last dispatched slot at the time of the latest periodic `status`. */
  #reportedThrough = 0;
  /** True if the last report to the application showed a change in progress. */
  #wasChangingAtLastReport = false;
  /** The target membership of the change that this replica last broadcast as leader. */
  #lastBroadcastTarget: Membership | undefined;
  #lastLeaderlessAtMs = -Infinity;
  #lastChangeStatus: { readonly change: ActiveChange; readonly atMs: number } | undefined;
  #isHandOverComplete = false;

  constructor(context: ConfigExchangeContext) {
    const { replica, membership, outbox, renewsLostStores, timeouts } = context;
    const { capabilitiesOf, groupSettings, limits, self, store, pollUnfitness } = replica;
    this.#context = context;
    this.#peers = new PeerTracker(timeouts);
    this.#membership = membership;
    this.#announcer = new ConfigAnnouncer(membership, self);
    this.#isMember = memberOf(membership, self, store) !== undefined;
    this.#hasSeenLeader = replica.isNewStore;
    this.#pending = new PendingChanges((event) => outbox.sendToApplication(event));
    this.#extraPeers = new ExtraPeers({
      peers: this.#peers,
      timeouts,
      onChanged: (peers) => outbox.add({ kind: 'set-extra-peers', peers }),
    });
    this.#coordinator = new ChangeCoordinator({
      self,
      membersMax: limits.membersMax,
      capabilitiesOf,
      groupSettings,
      peers: this.#peers,
      renewsLostStores,
      send: (to, message, nowMs) => this.#send(to, message, nowMs),
      announce: (to) => this.#announce(to),
      propose: (value, nowMs) => context.stepProtocol({ kind: 'propose', value }, nowMs),
      transferLeadership: (among, nowMs) =>
        context.stepProtocol({ kind: 'transfer', to: undefined, among }, nowMs),
      timeouts,
      pollUnfitness,
      pollUnconfirmed: replica.pollUnconfirmed,
    });
  }

  /** True if no change needs further work. A non-member is never idle, because it must poll. */
  get isIdle(): boolean {
    const isLastChangeComplete =
      this.#announcer.waitingFor.length === 0 && this.#extraPeers.isEmpty;
    const isChanging =
      !this.#pending.isEmpty || !this.#coordinator.isIdle || this.#wasChangingAtLastReport;
    return this.#isMember && isLastChangeComplete && !isChanging;
  }

  recordContact(from: ReplicaId, nowMs: number): void {
    this.#peers.recordContact(from, nowMs);
  }

  onSubmission(call: ChangeSubmission, nowMs: number): void {
    const { limits, self } = this.#context.replica;
    if (!this.#isMember && !isEmptyEdit(call.edit) && !this.#isOwnRenewal(call)) {
      const reason = `replica ${self} is not a member; request the change on a member`;
      const refusal = { requestId: call.requestId, rule: 'from-member', reason };
      return this.#context.outbox.sendToApplication({ kind: 'refused', ...refusal });
    }
    this.#pending.submit(call, this.#membership, limits.membersMax, nowMs);
  }

  /** True if the change only updates this replica's store ID in the configuration. */
  #isOwnRenewal({ edit, isForced }: ChangeSubmission): boolean {
    const target = applyEdit(this.#membership, edit, /* membersMax */ Infinity);
    if (isForced || isRefusal(target)) return false;
    return changesOnlyStoreIdOf(this.#context.replica.self, target, this.#membership);
  }

  /**
   * Records a connection change. Sends `status` to a newly connected peer, which may be the only
   * peer that knows of a configuration that this replica has missed.
   */
  onConnection(peer: ReplicaId, up: boolean): void {
    if (!up) return this.#peers.onDisconnected(peer);
    this.#peers.onConnected(peer);
    this.#sendStatus(peer);
  }

  /** Handles a frame from an earlier or later configuration. */
  onConfigurationMismatch(from: ReplicaId, configuration: number, nowMs: number): void {
    if (this.#peers.tryClaimMismatchReply(from, nowMs))
      this.#reconcileConfiguration(from, configuration);
  }

  onConfigurationStarted(next: Membership, nowMs: number): void {
    const { self, store } = this.#context.replica;
    const isMember = memberOf(next, self, store) !== undefined;
    if (isMember && !this.#isMember) this.#context.outbox.sendToApplication({ kind: 'rejoined' });
    const lastEntry = memberOf(this.#membership, self, store) ?? this.#removedAs;
    this.#removedAs = isMember || !this.#hasSeenLeader ? undefined : lastEntry;
    this.#isReturning = false;
    this.#isMember = isMember;
    this.#isRetired = this.#isRetired && !isMember;
    this.#membership = next;
    this.#announcer = new ConfigAnnouncer(next, self);
    this.#peers.onConfigurationStarted(next);
    this.#coordinator.onConfigurationStarted();
    this.#extraPeers.onConfigurationStarted(next);
    this.#lastBroadcastTarget = undefined;
    this.#pending.onConfigurationStarted(next);
    this.#isHandOverComplete = false;
    this.#reportedAtMs = -Infinity;
    this.onTick(nowMs);
  }

  onMessage(from: ReplicaId, message: ConfigMessage, nowMs: number): void {
    this.#peers.recordContact(from, nowMs);
    switch (message.kind) {
      case 'status':
        this.#announcer.onStatus({ from, ...message });
        if (from === this.#context.replica.self) return;
        this.#peers.recordStatus(from, message.store, message.availableThrough, nowMs);
        return this.#reconcileConfiguration(from, message.number);
      case 'announce':
        return this.#onAnnounced(from, message.membership, nowMs);
      case 'poll':
        this.#peers.recordStatus(from, message.store, message.availableThrough, nowMs);
        if (!memberOf(this.#membership, from, message.store)) this.#peers.addNonMember(from);
        this.#reconcileConfiguration(from, message.number);
        return this.#sendLeaderInfo(from);
      case 'leader-info':
        return this.#onLeaderInfo(from, message, nowMs);
      case 'handed-over':
        if (this.#removedAs !== undefined && message.number === this.#membership.number)
          this.#announcer.markAllConfirmed();
        return;
      case 'change':
        return this.#coordinator.onChangeRequest(from, message, this.#context.view(), nowMs);
      case 'progress':
        return this.#pending.onProgress(message.requestId, message.lagging);
      case 'change-status': {
        const { lagging, target } = message;
        this.#lastChangeStatus = { change: { target, lagging }, atMs: nowMs };
        return;
      }
      case 'refused':
        return this.#pending.onRefused(message);
    }
  }

  /**
   * Announces our configuration to a peer that is behind. Sends `status` to a peer that is ahead,
   * which then announces its configuration to us.
   */
  #reconcileConfiguration(from: ReplicaId, peerConfiguration: number): void {
    if (peerConfiguration < this.#membership.number) this.#announce(from);
    else if (peerConfiguration > this.#membership.number) this.#sendStatus(from);
  }

  /**
   * A non-voter switches to an announced configuration at once. A voter first has to learn the stop
   * value of its current one, because peers may need its votes until then. But a voter that lacks a
   * release cannot reach the stop, so it switches once a quorum of `next` has the earlier slots.
   */
  #mayAdopt(next: Membership): boolean {
    const { replica } = this.#context;
    if (!isVoter(this.#membership, replica)) return true;
    if (!lacksRelease(replica)) return false;
    const caughtUp = next.members.filter(({ id, store }) => {
      const peer = this.#peers.get(id);
      return peer?.store === store && peer.availableThrough >= next.firstSlot - 1;
    });
    return new Quorum(next).isMetBy(new Set(caughtUp.map(({ id }) => id)));
  }

  #onAnnounced(from: ReplicaId, next: Membership, nowMs: number): void {
    const context = this.#context;
    if (next.number > this.#membership.number) {
      if (this.#mayAdopt(next)) context.adoptConfiguration(next, nowMs);
      const availableThrough = next.firstSlot - 1;
      context.stepProtocol(
        { kind: 'decided-hint', from, through: availableThrough, leader: undefined },
        nowMs,
      );
    }
    // Do not reply while still behind `next`, because the reply would trigger another announcement.
    if (next.number <= this.#membership.number) this.#sendStatus(from);
  }

  #onLeaderInfo(
    from: ReplicaId,
    { ballot, availableThrough }: ConfigMessage & { kind: 'leader-info' },
    nowMs: number,
  ): void {
    if (this.#isMember) return;
    const isLeaderKnown = ballot.configuration === this.#membership.number && ballot.proposer > 0;
    const leader = isLeaderKnown ? { id: ballot.proposer, ballot } : undefined;
    if (isLeaderKnown) this.#pollTimer.onLeaderKnown();
    this.#context.stepProtocol(
      { kind: 'decided-hint', from, through: availableThrough, leader },
      nowMs,
    );
  }

  #sendLeaderInfo(to: ReplicaId): void {
    const view = this.#context.view();
    const { leader, promised, dispatchedThrough: availableThrough } = view;
    // A proposer of 0 means that no leader is known.
    const knownBallot = leader?.ballot ?? { ...promised, proposer: 0 };
    const ballot = view.role === 'phase2' ? view.ballot : knownBallot;
    this.#context.outbox.send(to, { kind: 'leader-info', ballot, availableThrough });
  }

  #announce(to: ReplicaId): void {
    this.#context.outbox.sendWhenDurable(to, { kind: 'announce', membership: this.#membership });
  }

  #sendStatus(to: ReplicaId): void {
    const { number } = this.#membership;
    const { dispatchedThrough: availableThrough } = this.#context.view();
    const store = this.#storeToSend;
    this.#context.outbox.sendWhenDurable(to, { kind: 'status', number, store, availableThrough });
  }

  /**
   * The store ID to report. A removed replica hides its store ID behind a placeholder until a
   * change names it. The leader could otherwise add a replica that is shutting down, or mistake it
   * for a new replica with the same ID at another address.
   */
  get #storeToSend(): StoreId {
    const isHidden = this.#removedAs !== undefined && !this.#isReturning;
    return isHidden ? placeholderStoreId : this.#context.replica.store;
  }

  #send(to: ReplicaId, message: ConfigMessage, nowMs: number): void {
    if (to === this.#context.replica.self) this.onMessage(to, message, nowMs);
    else this.#context.outbox.send(to, message);
  }

  onTick(nowMs: number): void {
    const view = this.#context.view();
    const { self, pollUnfitness } = this.#context.replica;
    const { waitingFor, isQuorumCaughtUp } = this.#announcer;
    // This replica counts as caught up only once its writes are durable. To wait for that, it sends
    // itself a `status`, which is delivered after those writes.
    if (this.#announcer.tryStartSelfConfirmation(view.dispatchedThrough)) this.#sendStatus(self);
    for (const to of this.#announcer.takeDueRecipients(nowMs)) this.#announce(to);
    if (!this.#isMember) this.#pollMembers(view, nowMs);
    const { leader } = view;
    if (leader !== undefined) {
      this.#hasSeenLeader = true;
      const due = this.#pending.takeDueRequests(leader.ballot, nowMs);
      for (const request of due) this.#send(leader.id, request, nowMs);
    }
    this.#coordinator.onTick(view, isQuorumCaughtUp, nowMs);
    this.#admitJoiners(view, nowMs);
    const isDown = (id: ReplicaId): boolean =>
      id !== self &&
      (!this.#peers.isConnectedOrUp(id, nowMs) || pollUnfitness(id)?.kind === 'disk-stalled');
    this.#pending.finishCalls(this.#membership, waitingFor, isDown, nowMs);
    this.#retireIfUnneeded(waitingFor, nowMs);
    if (nowMs - this.#reportedAtMs >= statusIntervalMs) this.#reportStatus(view, waitingFor, nowMs);
    if (waitingFor.length > 0) return;
    if (!this.#isHandOverComplete) this.#onHandOverComplete();
    this.#extraPeers.onTickAfterHandover(nowMs);
  }

  /** Retirement is final, so a removed replica first waits for a change that adds it again. */
  #retireIfUnneeded(waitingFor: readonly ReplicaId[], nowMs: number): void {
    const entry = this.#removedAs;
    if (entry === undefined || this.#isRetired) return;
    const { members = [] } = this.#changeReportedByLeader(nowMs)?.target ?? {};
    this.#isReturning = members.some((member) => isSameServer(member, entry));
    // Start over in a new configuration, and after a time without inputs, such as a snapshot load.
    const hasMissedReports = nowMs - this.#reportedAtMs >= 2 * statusIntervalMs;
    if (hasMissedReports) this.#unneededSinceMs = Infinity;
    const isNeeded = this.#isReturning || waitingFor.length > 0;
    this.#unneededSinceMs = isNeeded ? Infinity : Math.min(this.#unneededSinceMs, nowMs);
    const { graceMs, lingerMs } = this.#context.timeouts;
    if (nowMs - this.#unneededSinceMs < graceMs) return;
    this.#isRetired = true;
    const membership = this.#membership;
    this.#context.outbox.sendToApplication({ kind: 'retired', membership, lingerMs });
  }

  /**
   * Lets the replicas that are being added (joiners) read this replica's log. Every member does
   * this, because a joiner may catch up from any member.
   */
  #admitJoiners({ leader, role }: ReplicaView, nowMs: number): void {
    if (leader === undefined) this.#lastLeaderlessAtMs = nowMs;
    const active = this.#coordinator.activeChange;
    if (active?.target !== this.#lastBroadcastTarget) {
      // A target equal to the current membership tells peers that the change has ended. A deposed
      // leader must not send that, because the next leader may continue the change.
      if (role === 'phase2')
        this.#broadcast(active ?? { target: this.#membership, lagging: [] }, nowMs);
      this.#lastBroadcastTarget = active?.target;
    }
    const change = active ?? this.#changeReportedByLeader(nowMs);
    this.#extraPeers.setPendingChange(change?.target, this.#membership);
  }

  #onHandOverComplete(): void {
    this.#isHandOverComplete = true;
    if (this.#membership.number > 1) this.#context.outbox.add({ kind: 'reconfiguration-complete' });
    this.#reportHandOver();
  }

  /**
   * Tells the removed replicas that all members have caught up. A removed replica cannot rely on
   * asking each member: a member that skipped configurations may not know the removed replica, and
   * would ignore its messages.
   */
  #reportHandOver(): void {
    if (!this.#isHandOverComplete || !this.#isMember) return;
    const message = { kind: 'handed-over', number: this.#membership.number } as const;
    for (const to of this.#extraPeers.leavingIds) this.#context.outbox.send(to, message);
  }

  /**
   * Offers a slot that has just become free to the pending change. Under heavy load, commands take
   * each free slot before the next tick, so a change that was evaluated only on ticks would starve.
   */
  afterInput(nowMs: number): void {
    if (!this.#coordinator.isAwaitingFreeSlot) return;
    const view = this.#context.view();
    if (view.freeSlots === 0) return;
    this.#coordinator.onFreeSlot(view, this.#announcer.isQuorumCaughtUp, nowMs);
  }

  get needsTurnEnd(): boolean {
    return !this.#coordinator.isIdle || this.#peers.nonMembers.size > 0;
  }

  /** Runs after each event loop pass. A leader notifies non-members of new decisions at once. */
  onTurnEnd(nowMs: number): void {
    if (!this.needsTurnEnd) return;
    const { dispatchedThrough, freeSlots, role } = this.#context.view();
    this.#coordinator.refuseIfIncompatible(this.#membership, freeSlots, nowMs);
    if (role !== 'phase2' || !this.#coordinator.checkForNewDecisions(dispatchedThrough)) return;
    for (const id of this.#peers.nonMembers) {
      if (this.#peers.isUp(id, nowMs)) this.#sendLeaderInfo(id);
    }
  }

  #pollMembers({ dispatchedThrough: availableThrough }: ReplicaView, nowMs: number): void {
    if (!this.#pollTimer.restartIfDue(availableThrough, nowMs)) return;
    const { replica, outbox } = this.#context;
    const { members, number } = this.#membership;
    const message: ConfigMessage = {
      kind: 'poll',
      number,
      store: this.#storeToSend,
      availableThrough,
    };
    for (const to of peerIdsOf(members, replica.self)) outbox.send(to, message);
  }

  #reportStatus(view: ReplicaView, waitingFor: readonly ReplicaId[], nowMs: number): void {
    const { replica, outbox } = this.#context;
    const isFirstReport = this.#reportedAtMs === -Infinity;
    this.#peers.forgetDeparted(this.#membership, nowMs);
    const peers = this.#peers.statuses(nowMs);
    const change = this.#broadcastActiveChange(nowMs) ?? this.#changeReportedByLeader(nowMs);
    this.#wasChangingAtLastReport = change !== undefined;
    this.#reportedAtMs = nowMs;
    const isNews = view.dispatchedThrough !== this.#reportedThrough || isFirstReport;
    this.#reportedThrough = view.dispatchedThrough;
    const memberIds = peerIdsOf(this.#membership.members, replica.self);
    for (const to of new Set([...memberIds, ...this.#extraPeers.leavingIds])) {
      // A voter that lacks a release needs this status to leave an earlier configuration. It may
      // have missed the last one, and an idle group has no news.
      const isLacking = replica.capabilitiesOf(to)?.missingRelease !== undefined;
      if (isLacking || (isNews && memberIds.includes(to))) this.#sendStatus(to);
    }
    this.#reportHandOver();
    const groupView = { membership: this.#membership, peers, waitingFor, change };
    outbox.sendToApplication({ kind: 'group-view', view: groupView });
  }

  /** Broadcasts and returns the change that this replica is driving as leader, if any. */
  #broadcastActiveChange(nowMs: number): ActiveChange | undefined {
    const change = this.#coordinator.activeChange;
    if (change !== undefined) this.#broadcast(change, nowMs);
    return change;
  }

  #broadcast(change: ActiveChange, nowMs: number): void {
    this.#lastChangeStatus = { change, atMs: nowMs };
    const { replica, outbox } = this.#context;
    const recipients = new Set([
      ...peerIdsOf(this.#membership.members, replica.self),
      ...this.#peers.nonMembers,
    ]);
    for (const to of recipients) outbox.send(to, { kind: 'change-status', ...change });
  }

  #changeReportedByLeader(nowMs: number): ActiveChange | undefined {
    const last = this.#lastChangeStatus;
    if (last === undefined || nowMs - last.atMs >= this.#context.timeouts.leaderlessMs)
      return undefined;
    if (nowMs - Math.max(last.atMs, this.#lastLeaderlessAtMs) >= changeStatusTtlMs) {
      this.#lastChangeStatus = undefined;
      return undefined;
    }
    return last.change.target.number > this.#membership.number ? last.change : undefined;
  }
}
