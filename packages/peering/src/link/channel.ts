/**
 * A channel carries one group's frames over a link: a pair of connections ("lanes") to a process. A
 * channel opens with a three-way handshake (`join`, `joined`, `opened`) and closes with `leave`.
 *
 * A peer is *admitted* if it is in the group's peer list (see `setPeers`). Any other peer is a
 * *guest*, which may send only small frames and is soon disconnected.
 */
import type { ReplicaId } from '@rsl/core';
import type { Lane, LocalIdentity } from '@rsl/core/protocol';
import { requires } from '@rsl/contracts';
import type { Connection } from '../connection/connection.ts';
import type { RefusalReason } from '../connection/handshake.ts';
import type { JoinIdentity, Responder } from './join-codec.ts';
import type { SendQueue } from '../connection/write-scheduler.ts';

/** The part of a link that `Channel` and `ChannelOwner` use. */
export interface ChannelLink {
  /** The lane for latency-sensitive messages, such as votes, and for control messages. */
  readonly votesLane: Connection;
  /** The lane for large transfers. Valid only once the link is up. */
  readonly bulkLane: Connection;
  readonly isUp: boolean;
  /** True while the link carries at least one channel to an admitted peer. */
  readonly isAdmitted: boolean;
  /** Requests a channel to replica `targetId`. Returns undefined if the link has closed. */
  join(local: LocalIdentity, targetId: ReplicaId, owner: ChannelOwner): Channel | undefined;
  /** Accepts a join. The channel comes up when the peer confirms with `opened`. */
  accept(join: IncomingJoin, local: LocalIdentity, owner: ChannelOwner): Channel;
  refuse(join: IncomingJoin, reason: RefusalReason, responder?: Responder): void;
  /** Leaves a join unanswered for now. `owner` is notified if the peer withdraws the join. */
  hold(join: IncomingJoin, owner: ChannelOwner): void;
  removeChannel(channel: Channel): void;
  /** Called when the channel's `isAdmitted` has changed. */
  updateAdmission(channel: Channel): void;
  /** Counts a guest's join. Returns false if guests have joined too often on this link. */
  tryCountGuestJoin(): boolean;
  /** Pings the peer. Calls `owner.onProbeAnswered` on an answer, or else closes the link. */
  probe(owner: ProbeOwner): void;
  cancelProbe(owner: ProbeOwner): void;
}

export interface ProbeOwner {
  onProbeAnswered(link: ChannelLink): void;
}

export class Channel {
  readonly link: ChannelLink;
  readonly number: number;
  readonly group: string;
  /** True if we sent the join, false if we accepted the peer's. */
  readonly isOutbound: boolean;
  readonly owner: ChannelOwner;
  /** The deadline for the peer to answer our join, or to confirm our acceptance of its join. */
  readonly deadlineMs: number;
  readonly #votesQueue: SendQueue;
  readonly #bulkQueue: SendQueue;
  /** The peer's identity. On an outbound channel, undefined until the peer accepts our join. */
  #peer: JoinIdentity | undefined;
  #phase: 'joining' | 'accepted' | 'up' | 'closed';
  #upSinceMs: number | undefined;
  /** When to disconnect the peer if it is a guest. Undefined while the peer is admitted. */
  #guestDeadlineMs: number | undefined;
  #isGuestOfPeer = false;

  constructor(
    link: ChannelLink,
    identity: { readonly number: number; readonly group: string; readonly peer?: JoinIdentity },
    owner: ChannelOwner,
    deadlineMs: number,
  ) {
    this.link = link;
    this.number = identity.number;
    this.group = identity.group;
    this.isOutbound = identity.peer === undefined;
    this.owner = owner;
    this.deadlineMs = deadlineMs;
    this.#peer = identity.peer;
    this.#phase = this.isOutbound ? 'joining' : 'accepted';
    const onDrain = (): void => {
      if (this.#phase === 'up') owner.onDrain();
    };
    this.#votesQueue = link.votesLane.createQueue(this.number, onDrain);
    this.#bulkQueue = link.bulkLane.createQueue(this.number, onDrain);
  }

  get peer(): JoinIdentity | undefined {
    return this.#peer;
  }

  get phase(): 'joining' | 'accepted' | 'up' | 'closed' {
    return this.#phase;
  }

  /** True if the peer is in the group's peer list. */
  get isAdmitted(): boolean {
    return this.#guestDeadlineMs === undefined;
  }

  get guestDeadlineMs(): number | undefined {
    return this.#guestDeadlineMs;
  }

  /**
   * Makes the peer a guest until `deadlineMs`, or admits it if `deadlineMs` is undefined. Tells the
   * peer its new status.
   */
  setGuestDeadline(deadlineMs: number | undefined): void {
    this.#guestDeadlineMs = deadlineMs;
    const type = this.isAdmitted ? 'admitted' : 'guest';
    this.link.votesLane.sendControl(type, this.number, new Uint8Array(0));
    this.link.updateAdmission(this);
    this.#updateLimits();
  }

  /** True if the peer has told us that we are not in its peer list. */
  get isGuestOfPeer(): boolean {
    return this.#isGuestOfPeer;
  }

  set isGuestOfPeer(isGuestOfPeer: boolean) {
    this.#isGuestOfPeer = isGuestOfPeer;
    this.#updateLimits();
  }

  #updateLimits(): void {
    const hasGuest = this.#isGuestOfPeer || !this.isAdmitted;
    this.#votesQueue.setGuestLimits(hasGuest);
    this.#bulkQueue.setGuestLimits(hasGuest);
  }

  isConnectedTo({ id, store, instance }: JoinIdentity): boolean {
    const peer = this.#peer;
    return peer?.id === id && peer.store === store && peer.instance === instance;
  }

  markUp(nowMs: number, peer: JoinIdentity): void {
    requires(
      () => this.#phase === 'joining' || this.#phase === 'accepted',
      'peering-4: a channel comes up only once',
    );
    this.#peer = peer;
    this.#phase = 'up';
    this.#upSinceMs = nowMs;
    if (this.isOutbound) this.link.votesLane.sendControl('opened', this.number, new Uint8Array(0));
  }

  get wasUp(): boolean {
    return this.#upSinceMs !== undefined;
  }

  uptimeMs(nowMs: number): number {
    return this.#upSinceMs === undefined ? 0 : nowMs - this.#upSinceMs;
  }

  send(lane: Lane, parts: readonly Uint8Array[]): boolean {
    return (
      this.#phase === 'up' && (lane === 'votes' ? this.#votesQueue : this.#bulkQueue).send(parts)
    );
  }

  get queuedBytes(): number {
    return this.#votesQueue.queuedBytes + this.#bulkQueue.queuedBytes;
  }

  /** Queues `leave` on the votes lane and drops queued bulk data. The owner is not notified. */
  leave(): void {
    if (this.#phase === 'closed') return;
    // On an open channel, use the channel's queue, so that `leave` follows the queued frames.
    if (this.#phase === 'up') this.#votesQueue.sendControl('leave');
    else this.link.votesLane.sendControl('leave', this.number, new Uint8Array(0));
    this.#bulkQueue.discardPending();
    this.markClosed();
  }

  /** Closes the channel without sending `leave`. */
  markClosed(): void {
    this.#phase = 'closed';
    this.link.removeChannel(this);
  }
}

/** Receives the events of the channels to one peer in one group. */
export interface ChannelOwner extends ProbeOwner {
  /** True if the peer is in the group's peer list. */
  readonly isAdmitted: boolean;
  onJoinAccepted(channel: Channel, peer: JoinIdentity): void;
  /** The peer refused our join. The channel is already closed. */
  onJoinRefused(channel: Channel, code: number, responder: Responder | undefined): void;
  /** The peer confirmed a join that we accepted. */
  onChannelOpened(channel: Channel): void;
  onFrame(channel: Channel, frame: Uint8Array): void;
  /** The peer sent `leave` or an invalid frame. The channel is already closed. */
  onPeerLeft(channel: Channel): void;
  onLinkClosed(channel: Channel, reason: string): void;
  /** The peer withdrew a join that was passed to `ChannelLink.hold`, or the link closed. */
  onJoinWithdrawn(join: IncomingJoin): void;
  /** The send queue has free space again after a rejected `send`. */
  onDrain(): void;
}

/** A peer's request to open a channel, still awaiting our answer. */
export interface IncomingJoin {
  readonly link: ChannelLink;
  readonly number: number;
  readonly group: string;
  readonly peer: JoinIdentity;
  /** Set by `ChannelLink.hold`: the owner to notify if this join is withdrawn. */
  owner?: ChannelOwner;
}
