/** Keeps this replica connected to one other replica of its group, whichever side initiates. */
import type { ReplicaId } from '@rsl/core';
import type { ConnectedPeer, Lane, LocalIdentity, PeerIdentity } from '@rsl/core/protocol';
import { invariant, requires } from '@rsl/contracts';
import type { HostPort } from '../address.ts';
import { Backoff } from '../backoff.ts';
import type { Channel, ChannelLink, ChannelOwner, IncomingJoin } from '../link/channel.ts';
import { type RefusalReason, refusalReasonOf } from '../connection/handshake.ts';
import {
  checkCertificate,
  describeRefusal,
  reportRefusedByPeer,
  reportJoinRefused,
} from '../link/admission.ts';
import type { JoinIdentity, Responder } from '../link/join-codec.ts';
import { stableAfterMs, type LinkManager } from '../link/link-manager.ts';
import type { TransportContext } from '../connection/context.ts';
import type { Dialer, DialerSubscriber } from '../link/dialer.ts';

export interface PeerOwner {
  readonly local: LocalIdentity;
  readonly context: TransportContext;
  readonly linkManager: LinkManager;
  onFrame(from: PeerIdentity, frame: Uint8Array): void;
  onPeerUp(peer: ConnectedPeer): void;
  onPeerDown(peer: ConnectedPeer): void;
  onDrain(to: ReplicaId): void;
  /** Calls the peer's `tick` periodically, until its `needsTick` is false. */
  scheduleTicks(peer: Peer): void;
}

/**
 * A *link* connects two processes, and many groups can share it. A *channel* is one group's share
 * of a link, and a *join* is the request to open a channel. To *hold* a join is to postpone the
 * answer. These rules ensure at most one channel per peer:
 *
 * 1. Each side sends a join if it has a link to the peer but no channel, and retries with backoff
 *    if refused. A refusal leaves the link open, because other groups share it.
 * 2. A join is accepted if there is no channel. If both sides join at once, the replica with the
 *    lower ID withdraws its join. The other replica holds the incoming join, and accepts it only if
 *    its own join fails, for example because it dialed a wrong address.
 * 3. A join on the same link as the existing channel replaces that channel, because a process runs
 *    only one replica per group. However, the join may have crossed ours in transit: if our join
 *    opened the channel and the peer has not restarted since, we refuse the peer's join.
 * 4. A join on a different link comes from a different process: either the replica restarted before
 *    we noticed, or two replicas use the same ID. We hold the join and probe the existing link. We
 *    refuse the join if that link responds, and accept if the link closes or the probe times out.
 * 5. As an exception to rule 4, a join from the process at the peer's listed address replaces the
 *    existing channel. An impostor that connected while the real peer was down therefore cannot
 *    lock the real peer out.
 *
 * A peer is *admitted* if it is in the group's peer list (see `setPeers`). Any other peer is a
 * *guest*, and its channel closes after `handshakeTimeoutMs`.
 */
export class Peer implements ChannelOwner, DialerSubscriber {
  readonly id: ReplicaId;
  readonly #owner: PeerOwner;
  readonly #backoff: Backoff;
  #dialer: Dialer | undefined;
  /** True between the call to `requestLink` and the `onLinkReady` callback. */
  #awaitingLink = false;
  /** The channel for our own join, until the peer answers. */
  #outboundJoin: Channel | undefined;
  #channel: Channel | undefined;
  /** Set while the peer is up. */
  #identity: ConnectedPeer | undefined;
  /** An incoming join that we have neither accepted nor refused yet. */
  #heldJoin: { readonly join: IncomingJoin; readonly deadlineMs: number } | undefined;
  /** The links on which another process has claimed this peer's ID. See rule 5 above. */
  #claimantLinks: WeakSet<ChannelLink> | undefined;
  #isAdmitted = false;
  #nextJoinMs = 0;
  /** Why the last join failed or the last channel closed. */
  #lastError: string | undefined;
  /** The failures since the peer was last up. */
  readonly #failures = { count: 0, lastAtMs: 0 };
  #closed = false;

  constructor(id: ReplicaId, owner: PeerOwner) {
    requires(() => id !== owner.local.id, 'peering-5: a replica is not its own peer');
    this.id = id;
    this.#owner = owner;
    const { settings, random } = owner.context;
    const { reconnectDelayMsMin, reconnectDelayMsMax } = settings;
    this.#backoff = new Backoff(reconnectDelayMsMin, reconnectDelayMsMax, random);
  }

  get isAdmitted(): boolean {
    return this.#isAdmitted;
  }

  /** Called when the peer is added to the group's peer list. */
  admit(): void {
    if (this.#isAdmitted) return;
    this.#isAdmitted = true;
    this.#channel?.setGuestDeadline(undefined);
  }

  /** Stops dialing, and makes the peer a guest. Frames that are already queued are still sent. */
  revokeAdmission(): void {
    if (!this.#isAdmitted) return;
    this.#isAdmitted = false;
    this.#channel?.setGuestDeadline(this.#nowMs + this.#owner.context.settings.handshakeTimeoutMs);
    this.clearAddress();
  }

  /** Starts maintaining a channel to the peer at this address. */
  setAddress(address: HostPort): void {
    const previous = this.#dialer;
    const dialer = this.#owner.linkManager.acquireDialer(address, this);
    if (dialer === previous) return;
    this.#dialer = dialer;
    this.#lastError = undefined;
    previous?.unsubscribe(this);
    this.#withdrawJoin();
    this.#awaitingLink = false;
    this.#backoff.reset();
    this.#nextJoinMs = 0;
    this.#acceptHeldJoin();
    this.#joinIfDue();
  }

  /** Stops dialing. An existing channel stays open. */
  clearAddress(): void {
    this.#dialer?.unsubscribe(this);
    this.#dialer = undefined;
    this.#awaitingLink = false;
    this.#withdrawJoin();
    this.#acceptHeldJoin();
    this.#owner.scheduleTicks(this);
  }

  get isUnused(): boolean {
    return !this.#isAdmitted && (this.#channel ?? this.#heldJoin) === undefined;
  }

  get isUp(): boolean {
    return this.#identity !== undefined;
  }

  /** Why the peer is down: the dial error, or else the last error of a join or channel. */
  get lastError(): string | undefined {
    return this.#dialer?.lastError ?? this.#lastError;
  }

  get failures(): { count: number; lastAgeMs: number } | undefined {
    const { count, lastAtMs } = this.#failures;
    return this.isUp || count === 0 ? undefined : { count, lastAgeMs: this.#nowMs - lastAtMs };
  }

  onDialFailed(): void {
    this.#countFailure();
  }

  #countFailure(): void {
    this.#failures.count += 1;
    this.#failures.lastAtMs = this.#nowMs;
  }

  get needsTick(): boolean {
    if (this.#outboundJoin !== undefined || this.#heldJoin !== undefined) return true;
    if (this.#channel !== undefined) return this.#channel.phase !== 'up' || !this.#isAdmitted;
    return this.#dialer !== undefined && !this.#awaitingLink;
  }

  send(lane: Lane, parts: readonly Uint8Array[]): boolean {
    return this.#channel?.send(lane, parts) ?? false;
  }

  get queuedBytes(): number {
    return this.#channel?.queuedBytes ?? 0;
  }

  /** Undefined unless the channel is up. */
  get bulkLane(): ChannelLink['bulkLane'] | undefined {
    return this.#channel?.phase === 'up' ? this.#channel.link.bulkLane : undefined;
  }

  /** Handles a join that the caller has already validated with `checkJoin`. */
  onIncomingJoin(join: IncomingJoin): void {
    const channel = this.#channel;
    if (channel === undefined) {
      const ourJoinWins = this.#outboundJoin !== undefined && this.#owner.local.id > this.id;
      if (ourJoinWins) this.#holdJoin(join);
      else this.#accept(join);
    } else if (channel.link !== join.link) {
      this.#holdJoin(join);
      this.#checkListedAddress(join.link);
    } else if (channel.isOutbound && channel.isConnectedTo(join.peer))
      this.#refuse(join, 'connected');
    else {
      this.#channel = undefined;
      channel.leave();
      this.#onChannelClosed(channel, 'replaced by a new join', 'keep-held-join');
      this.#accept(join);
    }
  }

  tick(): void {
    const nowMs = this.#nowMs;
    const outboundJoin = this.#outboundJoin;
    if (outboundJoin !== undefined && nowMs >= outboundJoin.deadlineMs) {
      this.#withdrawJoin();
      this.#scheduleRetry('timed out: connected, but the request to join was not answered');
    }
    const channel = this.#channel;
    if (channel !== undefined) {
      const isExpired = channel.phase === 'accepted' && nowMs >= channel.deadlineMs;
      if (isExpired) this.#closeChannel(channel, 'join was not confirmed');
      else if (nowMs >= (channel.guestDeadlineMs ?? Infinity))
        this.#closeChannel(channel, 'the peer is not listed');
    }
    const held = this.#heldJoin;
    if (held !== undefined && nowMs >= held.deadlineMs) {
      this.#refuse(held.join, 'busy');
      this.#dropHeldJoin();
    }
    this.#joinIfDue();
  }

  /**
   * Closes the channel. Queued bulk data is dropped, but other queued frames are still sent. The
   * owner gets no more events.
   */
  close(): void {
    this.#closed = true;
    this.#dialer?.unsubscribe(this);
    this.#withdrawJoin();
    if (this.#heldJoin !== undefined) this.#refuse(this.#heldJoin.join, 'no-such-group');
    this.#dropHeldJoin();
    this.#channel?.leave();
    this.#dialer = this.#channel = undefined;
  }

  // Callbacks from the dialer and from link probes.

  onLinkReady(link: ChannelLink): void {
    this.#awaitingLink = false;
    if (this.#claimantLinks?.delete(link) === true) this.#switchToLink(link);
    if (this.#closed || this.#dialer === undefined) return;
    if (this.#channel !== undefined || this.#outboundJoin !== undefined) return;
    invariant(() => link.isUp, 'peering-19: a join is sent only on a link that is up');
    const { context, local } = this.#owner;
    // Check the certificate first. While our join waits for an impostor's answer, we might hold the
    // real peer's join (rule 2).
    const problem = checkCertificate(link.votesLane, local.group, this.id, context);
    if (problem !== undefined)
      return this.#scheduleRetry(`TLS verification failed: ${problem.detail}`);
    this.#outboundJoin = link.join(this.#owner.local, this.id, this);
    this.#owner.scheduleTicks(this);
  }

  /** Refuses the held join, because the existing link has answered our probe (rule 4). */
  onProbeAnswered(link: ChannelLink): void {
    const held = this.#heldJoin;
    const channel = this.#channel;
    if (held === undefined || channel?.link !== link) return;
    this.#heldJoin = undefined;
    const { join } = held;
    this.#refuse(join, channel.isConnectedTo(join.peer) ? 'connected' : 'duplicate-id');
  }

  // Callbacks for ChannelOwner.

  onJoinAccepted(channel: Channel, peer: JoinIdentity): void {
    if (channel !== this.#outboundJoin) return;
    this.#outboundJoin = undefined;
    if (peer.id !== this.id || peer.targetId !== this.#owner.local.id) {
      channel.leave();
      this.#onRefusal(channel, 'wrong-id', { groupCount: 1, group: channel.group, id: peer.id });
      return;
    }
    this.#channel = channel;
    this.#markUp(channel, peer);
  }

  onJoinRefused(channel: Channel, code: number, responder: Responder | undefined): void {
    if (channel !== this.#outboundJoin) return;
    this.#outboundJoin = undefined;
    this.#onRefusal(channel, refusalReasonOf(code) ?? `reason ${code}`, responder);
  }

  onChannelOpened(channel: Channel): void {
    const { peer } = channel;
    if (channel === this.#channel && peer !== undefined) this.#markUp(channel, peer);
  }

  onFrame(channel: Channel, frame: Uint8Array): void {
    const identity = this.#identity;
    if (channel === this.#channel && identity !== undefined) this.#owner.onFrame(identity, frame);
  }

  onPeerLeft(channel: Channel): void {
    if (channel !== this.#channel) return;
    this.#channel = undefined;
    if (channel.uptimeMs(this.#nowMs) >= stableAfterMs) this.#backoff.reset();
    this.#nextJoinMs = this.#nowMs + this.#backoff.nextDelayMs();
    this.#onChannelClosed(channel, 'channel closed');
  }

  onLinkClosed(channel: Channel, reason: string): void {
    if (channel === this.#outboundJoin) {
      this.#outboundJoin = undefined;
      this.#acceptHeldJoin();
      this.#joinIfDue();
    } else if (channel === this.#channel) {
      this.#channel = undefined;
      this.#onChannelClosed(channel, reason);
    }
  }

  onJoinWithdrawn(join: IncomingJoin): void {
    if (this.#heldJoin?.join === join) this.#dropHeldJoin();
  }

  onDrain(): void {
    this.#owner.onDrain(this.id);
  }

  /** Asks the dialer for a link to send our join on, unless the backoff delay is still running. */
  #joinIfDue(): void {
    if (this.#closed || this.#dialer === undefined || this.#awaitingLink) return;
    if (this.#channel !== undefined || this.#outboundJoin !== undefined) return;
    if (this.#nowMs < this.#nextJoinMs) {
      this.#owner.scheduleTicks(this);
      return;
    }
    this.#awaitingLink = true;
    this.#dialer.requestLink(this);
  }

  /**
   * Finds out whether `claimantLink` leads to the peer's listed address, by requesting a link to
   * that address. If the dialer returns the same link, `onLinkReady` applies rule 5.
   */
  #checkListedAddress(claimantLink: ChannelLink): void {
    if (this.#dialer === undefined) return;
    (this.#claimantLinks ??= new WeakSet()).add(claimantLink);
    this.#awaitingLink = true;
    this.#dialer.requestLink(this);
  }

  /** Closes the channel unless it is on `link`, and then accepts any held join from `link`. */
  #switchToLink(link: ChannelLink): void {
    const channel = this.#channel;
    if (channel === undefined || channel.link === link) return;
    const held = this.#heldJoin?.join;
    channel.link.cancelProbe(this);
    if (held !== undefined && held.link !== link) {
      this.#heldJoin = undefined;
      this.#refuse(held, 'duplicate-id');
    }
    this.#owner.context.counters.increment('peersReplaced');
    this.#closeChannel(channel, 'replaced by the process at the listed address');
  }

  #withdrawJoin(): void {
    this.#outboundJoin?.leave();
    this.#outboundJoin = undefined;
  }

  #onRefusal({ link }: Channel, reason: string, responder: Responder | undefined): void {
    const { context, local } = this.#owner;
    const join = { group: local.group, peer: this.id };
    reportRefusedByPeer(link.votesLane.remote, reason, context, { join, responder });
    this.#scheduleRetry(describeRefusal(reason, responder));
  }

  #scheduleRetry(reason: string): void {
    const { context, local } = this.#owner;
    this.#lastError = reason;
    this.#countFailure();
    this.#dialer?.onJoinFailed();
    this.#nextJoinMs = this.#nowMs + this.#backoff.nextDelayMs();
    context.log.debug(
      { group: local.group, peer: this.id, reason },
      'failed to join the peer; trying again',
    );
    this.#owner.scheduleTicks(this);
    this.#acceptHeldJoin();
  }

  #holdJoin(join: IncomingJoin): void {
    const held = this.#heldJoin?.join;
    if (held !== undefined) {
      // Only one join can be held. The new join replaces the held join only if the same running
      // instance of the peer sent both.
      const { store, instance } = held.peer;
      const isSameInstance = store === join.peer.store && instance === join.peer.instance;
      this.#refuse(isSameInstance ? held : join, 'busy');
      if (!isSameInstance) return;
    }
    const { time, settings } = this.#owner.context;
    join.link.hold(join, this);
    this.#heldJoin = { join, deadlineMs: time.nowMs + settings.handshakeTimeoutMs };
    this.#owner.scheduleTicks(this);
    this.#channel?.link.probe(this);
  }

  #accept(join: IncomingJoin): void {
    invariant(() => this.#channel === undefined, 'peering-20: a peer has one channel at a time');
    if (this.#closed) {
      this.#refuse(join, 'no-such-group');
      return;
    }
    if (!this.#isAdmitted && !join.link.tryCountGuestJoin()) {
      this.#refuse(join, 'busy');
      this.#owner.scheduleTicks(this);
      return;
    }
    this.#withdrawJoin();
    this.#channel = join.link.accept(join, this.#owner.local, this);
    this.#owner.scheduleTicks(this);
  }

  #refuse(join: IncomingJoin, reason: RefusalReason): void {
    const { group, link, peer } = join;
    reportJoinRefused({ group, ...peer }, link.votesLane.remote, reason, this.#owner.context);
    link.refuse(join, reason);
  }

  #acceptHeldJoin(): void {
    const held = this.#heldJoin;
    if (held === undefined || this.#channel !== undefined) return;
    this.#heldJoin = undefined;
    this.#accept(held.join);
  }

  #dropHeldJoin(): void {
    this.#heldJoin = undefined;
    this.#channel?.link.cancelProbe(this);
  }

  #markUp(channel: Channel, peer: JoinIdentity): void {
    const identity = { id: peer.id, store: peer.store, instance: peer.instance };
    this.#identity = identity;
    channel.markUp(this.#nowMs, peer);
    const { context, local } = this.#owner;
    const { remote } = channel.link.votesLane;
    const fields = { group: local.group, peer: this.id, remote, joined: channel.isOutbound };
    context.log[this.#isAdmitted ? 'info' : 'debug'](fields, 'peer is up');
    const held = this.#heldJoin?.join;
    this.#owner.onPeerUp(identity);
    // Resolve any held join, unless `onPeerUp` has changed that join or the channel.
    if (held === undefined || held !== this.#heldJoin?.join) return;
    if (this.#channel !== channel) return;
    if (held.link !== channel.link) channel.link.probe(this);
    else {
      this.#heldJoin = undefined;
      this.#refuse(held, 'connected');
    }
  }

  #closeChannel(channel: Channel, reason: string): void {
    this.#channel = undefined;
    channel.leave();
    this.#nextJoinMs = this.#nowMs + this.#backoff.nextDelayMs();
    this.#onChannelClosed(channel, reason);
  }

  #onChannelClosed(channel: Channel, reason: string, mode?: 'keep-held-join'): void {
    const identity = this.#identity;
    this.#identity = undefined;
    this.#lastError = channel.isGuestOfPeer
      ? 'the peer closed the connection because it does not list this replica; ' +
        'it may be lagging, or this replica is not a member'
      : `the connection was lost (${reason})`;
    if (identity !== undefined) this.#failures.count = 0;
    this.#countFailure();
    if (channel.wasUp && identity !== undefined) {
      const { context, local } = this.#owner;
      const fields = { group: local.group, peer: this.id, reason };
      context.log[this.#isAdmitted ? 'info' : 'debug'](fields, 'peer is down');
      this.#owner.onPeerDown(identity);
    }
    this.#owner.scheduleTicks(this);
    if (mode === 'keep-held-join') return;
    this.#acceptHeldJoin();
    this.#joinIfDue();
  }

  get #nowMs(): number {
    return this.#owner.context.time.nowMs;
  }
}
