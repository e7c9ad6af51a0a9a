import type { Limits } from '@rsl/core';
import type {
  ConnectedPeer,
  Lane,
  LocalIdentity,
  PeerIdentity,
  ReplicaId,
} from '@rsl/core/protocol';
import { invariant, requires } from '@rsl/contracts';
import type { HostPort } from '../address.ts';
import { Backoff } from '../backoff.ts';
import type { Channel, ChannelLink, ChannelOwner, IncomingJoin } from '../link/channel.ts';
import { type RefusalReason, refusalReasonOf } from '../connection/handshake.ts';
import { reportRefusedByPeer, reportJoinRefused } from '../link/admission.ts';
import type { JoinIdentity } from '../link/join-codec.ts';
import { stableAfterMs, type LinkManager } from '../link/link-manager.ts';
import type { TransportContext } from '../connection/context.ts';
import type { Dialer, DialerSubscriber } from '../link/dialer.ts';

/** What a peer needs to know of its endpoint, and tells it. */
export interface PeerOwner {
  readonly local: LocalIdentity;
  readonly limits: Limits;
  readonly context: TransportContext;
  readonly linkManager: LinkManager;
  onFrame(from: PeerIdentity, frame: Uint8Array): void;
  onPeerUp(peer: ConnectedPeer): void;
  onPeerDown(peer: ConnectedPeer): void;
  onDrain(to: ReplicaId): void;
  /** The peer has something to do as time passes: it is to be ticked while it is `restless`. */
  scheduleTicks(peer: Peer): void;
}

/**
 * One replica of the group elsewhere, and the channel to it. Exactly one stands between two
 * replicas, whoever joins:
 *
 * 1. Each side joins every peer to whose address a link leads and to which it has no channel, at
 *    once, and after a refusal again after growing waits. The link stays: it is others' too.
 * 2. A join is accepted if there is no channel. When both join at once, that of the higher id
 *    wins: the lower one takes its own back, and the higher one lets the other's wait until its
 *    own is answered. One that is refused lets the waiting one in, so a wrong address on one side
 *    locks nobody out.
 * 3. A join that comes on the link of a channel that stands replaces it, for a process has one
 *    replica of a group; unless it is the same start of the replica and the channel is ours: then
 *    the two have crossed, and it is refused.
 * 4. A join that comes on another link comes from another process: the replica has started again,
 *    and we have not noticed that its old process is gone; or a twin uses its id. It waits, and
 *    the link that stands is asked for a sign of life: if it answers, the join is refused; if it
 *    does not, in `probeTimeoutMs`, or breaks, it is accepted.
 */
export class Peer implements ChannelOwner, DialerSubscriber {
  readonly id: ReplicaId;
  readonly #host: PeerOwner;
  readonly #backoff: Backoff;
  #way: Dialer | undefined;
  /** It waits for its way to lead to a link. */
  #seeking = false;
  /** Our join without an answer. */
  #attempt: Channel | undefined;
  #channel: Channel | undefined;
  /** Of who is up. */
  #identity: ConnectedPeer | undefined;
  #candidate: { readonly offer: IncomingJoin; readonly deadlineMs: number } | undefined;
  /** When to join again. */
  #dueMs = 0;
  #closed = false;

  constructor(id: ReplicaId, host: PeerOwner) {
    requires(() => id !== host.local.id, 'peering-5 nobody is a peer of itself');
    this.id = id;
    this.#host = host;
    const { settings, random } = host.context;
    const { reconnectDelayMsMin, reconnectDelayMsMax } = settings;
    this.#backoff = new Backoff(reconnectDelayMsMin, reconnectDelayMsMax, random);
  }

  /** Keep a channel with it, from now on, at this address. */
  setAddress(address: HostPort): void {
    const before = this.#way;
    const way = this.#host.linkManager.acquireDialer(address, this);
    if (way === before) return;
    this.#way = way;
    before?.release(this);
    this.#takeBack();
    this.#seeking = false;
    this.#backoff.reset();
    this.#dueMs = 0;
    this.#letIn();
    this.#seek();
  }

  /** A channel that the other side joined stays; ours ends when it has nothing more to send. */
  clearAddress(): void {
    this.#way?.release(this);
    this.#way = undefined;
    this.#seeking = false;
    this.#takeBack();
    this.#letIn();
    this.#host.scheduleTicks(this);
  }

  /** Nothing is known of it that is worth keeping. */
  get isUnused(): boolean {
    return (this.#way ?? this.#attempt ?? this.#channel ?? this.#candidate) === undefined;
  }

  /** Time may bring it something to do. */
  get needsTick(): boolean {
    if (this.#attempt !== undefined || this.#candidate !== undefined) return true;
    if (this.#channel !== undefined) {
      return this.#channel.phase !== 'up' || (this.#channel.isOutbound && this.#way === undefined);
    }
    return this.#way !== undefined && !this.#seeking;
  }

  send(lane: Lane, parts: readonly Uint8Array[]): boolean {
    return this.#channel?.send(lane, parts) ?? false;
  }

  get queuedBytes(): number {
    return this.#channel?.queuedBytes ?? 0;
  }

  /** It has joined us, and its join is meant for this replica. */
  onIncomingJoin(offer: IncomingJoin): void {
    const channel = this.#channel;
    if (channel === undefined) {
      const ourTurn = this.#attempt !== undefined && this.#host.local.id > this.id;
      if (ourTurn) this.#wait(offer);
      else this.#accept(offer);
    } else if (channel.link !== offer.link) this.#wait(offer);
    else if (channel.isOutbound && channel.isConnectedTo(offer.peer))
      this.#refuse(offer, 'connected');
    else {
      this.#channel = undefined;
      channel.leave();
      this.#ended(channel, 'it joined anew', 'keep-candidate');
      this.#accept(offer);
    }
  }

  tick(): void {
    const nowMs = this.#nowMs;
    const attempt = this.#attempt;
    if (attempt !== undefined && nowMs >= attempt.deadlineMs) {
      this.#takeBack();
      this.#failed('no answer in time');
    }
    const channel = this.#channel;
    if (channel !== undefined) {
      const late = channel.phase === 'accepted' && nowMs >= channel.deadlineMs;
      const over = channel.isOutbound && this.#way === undefined && channel.queuedBytes === 0;
      if (late || over) this.#leave(channel, over ? 'no longer wanted' : 'it did not open');
    }
    const candidate = this.#candidate;
    if (candidate !== undefined && nowMs >= candidate.deadlineMs) {
      this.#refuse(candidate.offer, 'busy');
      this.#dropCandidate();
    }
    this.#seek();
  }

  /** Leaves, behind the frames that are queued on the votes lane. No event comes after it. */
  close(): void {
    this.#closed = true;
    this.#way?.release(this);
    this.#takeBack();
    if (this.#candidate !== undefined) this.#refuse(this.#candidate.offer, 'no-such-group');
    this.#dropCandidate();
    this.#channel?.leave();
    this.#way = this.#channel = undefined;
  }

  // What its way and its links say.

  onLinkReady(link: ChannelLink): void {
    this.#seeking = false;
    if (this.#closed || this.#way === undefined) return;
    if (this.#channel !== undefined || this.#attempt !== undefined) return;
    invariant(() => link.isUp, 'peering-19 a group joins a link that is up');
    this.#attempt = link.join(this.#host.local, this.id, this);
    this.#host.scheduleTicks(this);
  }

  onAlive(link: ChannelLink): void {
    const candidate = this.#candidate;
    const channel = this.#channel;
    if (candidate === undefined || channel?.link !== link) return;
    this.#candidate = undefined;
    const { offer } = candidate;
    this.#refuse(offer, channel.isConnectedTo(offer.peer) ? 'connected' : 'duplicate-id');
  }

  // What a channel says to its owner.

  onJoinAccepted(channel: Channel, peer: JoinIdentity): void {
    if (channel !== this.#attempt) return;
    this.#attempt = undefined;
    if (peer.id !== this.id || peer.targetId !== this.#host.local.id) {
      channel.leave();
      this.#noteRefusal(channel, 'wrong-id');
      return;
    }
    this.#channel = channel;
    this.#cameUp(channel, peer);
  }

  onJoinRefused(channel: Channel, code: number): void {
    if (channel !== this.#attempt) return;
    this.#attempt = undefined;
    this.#noteRefusal(channel, refusalReasonOf(code) ?? `reason ${code}`);
  }

  onChannelOpened(channel: Channel): void {
    const { peer } = channel;
    if (channel === this.#channel && peer !== undefined) this.#cameUp(channel, peer);
  }

  onFrame(channel: Channel, frame: Uint8Array): void {
    const identity = this.#identity;
    if (channel === this.#channel && identity !== undefined) this.#host.onFrame(identity, frame);
  }

  onPeerLeft(channel: Channel): void {
    if (channel !== this.#channel) return;
    this.#channel = undefined;
    const lasted = channel.uptimeMs(this.#nowMs) >= stableAfterMs;
    if (lasted) this.#backoff.reset();
    this.#dueMs = this.#nowMs + this.#backoff.nextDelayMs();
    this.#ended(channel, 'one side has left');
  }

  onLinkClosed(channel: Channel, why: string): void {
    if (channel === this.#attempt) {
      this.#attempt = undefined;
      this.#letIn();
      this.#seek();
    } else if (channel === this.#channel) {
      this.#channel = undefined;
      this.#ended(channel, why);
    }
  }

  onJoinWithdrawn(offer: IncomingJoin): void {
    if (this.#candidate?.offer === offer) this.#dropCandidate();
  }

  onDrain(): void {
    this.#host.onDrain(this.id);
  }

  // Joining.

  /** Joins as soon as its way leads to a link, if it is time. */
  #seek(): void {
    if (this.#closed || this.#way === undefined || this.#seeking) return;
    if (this.#channel !== undefined || this.#attempt !== undefined) return;
    if (this.#nowMs < this.#dueMs) {
      this.#host.scheduleTicks(this);
      return;
    }
    this.#seeking = true;
    this.#way.requestLink(this);
  }

  #takeBack(): void {
    this.#attempt?.leave();
    this.#attempt = undefined;
  }

  #noteRefusal({ link }: Channel, reason: string): void {
    const { context, local } = this.#host;
    const of = { group: local.group, peer: this.id };
    reportRefusedByPeer(link.votes.remote, reason, context, of);
    this.#failed(reason);
  }

  #failed(why: string): void {
    const { context, local } = this.#host;
    this.#dueMs = this.#nowMs + this.#backoff.nextDelayMs();
    context.log.debug({ group: local.group, peer: this.id, why }, 'could not join; trying again');
    this.#host.scheduleTicks(this);
    this.#letIn();
  }

  // Being joined.

  #wait(offer: IncomingJoin): void {
    const waiting = this.#candidate?.offer;
    if (waiting !== undefined) {
      const { store, instance } = waiting.peer;
      const same = store === offer.peer.store && instance === offer.peer.instance;
      this.#refuse(same ? waiting : offer, 'busy');
      if (!same) return;
    }
    const { time, settings } = this.#host.context;
    offer.link.defer(offer, this);
    this.#candidate = { offer, deadlineMs: time.nowMs + settings.handshakeTimeoutMs };
    this.#host.scheduleTicks(this);
    this.#channel?.link.probe(this);
  }

  #accept(offer: IncomingJoin): void {
    invariant(() => this.#channel === undefined, 'peering-20 a peer has one channel at a time');
    if (this.#closed) {
      this.#refuse(offer, 'no-such-group');
      return;
    }
    this.#takeBack();
    this.#channel = offer.link.accept(offer, this.#host.local, this);
    this.#host.scheduleTicks(this);
  }

  #refuse(offer: IncomingJoin, reason: RefusalReason): void {
    const { group, link, peer } = offer;
    reportJoinRefused({ group, ...peer }, link.votes.remote, reason, this.#host.context);
    link.refuse(offer, reason);
  }

  #letIn(): void {
    const candidate = this.#candidate;
    if (candidate === undefined || this.#channel !== undefined) return;
    this.#candidate = undefined;
    this.#accept(candidate.offer);
  }

  #dropCandidate(): void {
    this.#candidate = undefined;
    this.#channel?.link.cancelProbe(this);
  }

  // The life of a channel.

  #cameUp(channel: Channel, peer: JoinIdentity): void {
    const identity = { id: peer.id, store: peer.store, instance: peer.instance };
    this.#identity = identity;
    channel.markUp(this.#nowMs, peer);
    const { context, local } = this.#host;
    const { remote } = channel.link.votes;
    const fields = { group: local.group, peer: this.id, remote, joined: channel.isOutbound };
    context.log.info(fields, 'peer is up');
    const candidate = this.#candidate?.offer;
    this.#host.onPeerUp(identity);
    if (candidate === undefined || candidate !== this.#candidate?.offer) return;
    if (this.#channel !== channel) return;
    if (candidate.link !== channel.link) channel.link.probe(this);
    else {
      this.#candidate = undefined;
      this.#refuse(candidate, 'connected');
    }
  }

  #leave(channel: Channel, why: string): void {
    this.#channel = undefined;
    channel.leave();
    this.#dueMs = this.#nowMs + this.#backoff.nextDelayMs();
    this.#ended(channel, why);
  }

  #ended(channel: Channel, why: string, then?: 'keep-candidate'): void {
    const identity = this.#identity;
    this.#identity = undefined;
    if (channel.wasUp && identity !== undefined) {
      const { context, local } = this.#host;
      context.log.info({ group: local.group, peer: this.id, why }, 'peer is down');
      this.#host.onPeerDown(identity);
    }
    this.#host.scheduleTicks(this);
    if (then === 'keep-candidate') return;
    this.#letIn();
    this.#seek();
  }

  get #nowMs(): number {
    return this.#host.context.time.nowMs;
  }
}
