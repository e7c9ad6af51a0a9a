import type { Lane, LocalIdentity, ReplicaId } from '@rsl/core/protocol';
import { requires } from '@rsl/contracts';
import type { Connection } from '../connection/connection.ts';
import type { RefusalReason } from '../connection/handshake.ts';
import type { JoinIdentity } from './join-codec.ts';
import type { SendQueue } from '../connection/write-scheduler.ts';

/** What owners of channels ask of a link. */
export interface ChannelLink {
  readonly votes: Connection;
  /** Once it is up. */
  readonly bulkLane: Connection;
  readonly isUp: boolean;
  /** Asks for a replica of a group at the other end; undefined if the link has ended. */
  join(local: LocalIdentity, asked: ReplicaId, owner: ChannelOwner): Channel | undefined;
  /** Says yes. The channel is up once the other side has heard it. */
  accept(offer: IncomingJoin, local: LocalIdentity, owner: ChannelOwner): Channel;
  refuse(offer: IncomingJoin, reason: RefusalReason): void;
  /** The offer waits; its owner hears if it is withdrawn. */
  defer(offer: IncomingJoin, owner: ChannelOwner): void;
  /** The channel is over. */
  removeChannel(channel: Channel): void;
  /** Asks for a sign of life: `alive` is called, or the link ends. */
  probe(owner: ProbeOwner): void;
  cancelProbe(owner: ProbeOwner): void;
}

/** Whoever wants to know whether a link lives. */
export interface ProbeOwner {
  onAlive(link: ChannelLink): void;
}

/** One group's frames on a link, both lanes. */
export class Channel {
  readonly link: ChannelLink;
  readonly number: number;
  readonly group: string;
  /** We have joined, and the other side has answered. */
  readonly isOutbound: boolean;
  readonly owner: ChannelOwner;
  /** Until when the other side has to answer our join, or our answer to its. */
  readonly deadlineMs: number;
  readonly #votes: SendQueue;
  readonly #bulk: SendQueue;
  /** Who is at the other end; undefined while our join has no answer. */
  #peer: JoinIdentity | undefined;
  #phase: 'joining' | 'accepted' | 'up' | 'closed';
  #upSinceMs: number | undefined;

  constructor(
    link: ChannelLink,
    about: { readonly number: number; readonly group: string; readonly peer?: JoinIdentity },
    owner: ChannelOwner,
    deadlineMs: number,
  ) {
    this.link = link;
    this.number = about.number;
    this.group = about.group;
    this.isOutbound = about.peer === undefined;
    this.owner = owner;
    this.deadlineMs = deadlineMs;
    this.#peer = about.peer;
    this.#phase = this.isOutbound ? 'joining' : 'accepted';
    const room = (): void => {
      if (this.#phase === 'up') owner.onDrain();
    };
    this.#votes = link.votes.createQueue(this.number, room);
    this.#bulk = link.bulkLane.createQueue(this.number, room);
  }

  get peer(): JoinIdentity | undefined {
    return this.#peer;
  }

  get phase(): 'joining' | 'accepted' | 'up' | 'closed' {
    return this.#phase;
  }

  /** Whether somebody is the one at the other end. */
  isConnectedTo({ id, store, instance }: JoinIdentity): boolean {
    const peer = this.#peer;
    return peer?.id === id && peer.store === store && peer.instance === instance;
  }

  /** Frames may go. */
  markUp(nowMs: number, peer: JoinIdentity): void {
    requires(
      () => this.#phase === 'joining' || this.#phase === 'accepted',
      'peering-4 a channel is up once',
    );
    this.#peer = peer;
    this.#phase = 'up';
    this.#upSinceMs = nowMs;
    if (this.isOutbound) this.link.votes.sendControl('opened', this.number, new Uint8Array(0));
  }

  /** It has been up, and may be over. */
  get wasUp(): boolean {
    return this.#upSinceMs !== undefined;
  }

  uptimeMs(nowMs: number): number {
    return this.#upSinceMs === undefined ? 0 : nowMs - this.#upSinceMs;
  }

  send(lane: Lane, parts: readonly Uint8Array[]): boolean {
    return this.#phase === 'up' && (lane === 'votes' ? this.#votes : this.#bulk).send(parts);
  }

  get queuedBytes(): number {
    return this.#votes.queuedBytes + this.#bulk.queuedBytes;
  }

  /** Ends it, behind its frames on the votes lane. The owner is not told. */
  leave(): void {
    if (this.#phase === 'closed') return;
    // Behind its own frames, or, while it has none, behind its own join or answer.
    if (this.#phase === 'up') this.#votes.sendControl('leave');
    else this.link.votes.sendControl('leave', this.number, new Uint8Array(0));
    this.#bulk.discardPending();
    this.markClosed();
  }

  /** The other side has ended it, or the link has ended. */
  markClosed(): void {
    this.#phase = 'closed';
    this.link.removeChannel(this);
  }
}

/** Whoever a channel belongs to. */
export interface ChannelOwner extends ProbeOwner {
  /** Our join is answered. */
  onJoinAccepted(channel: Channel, peer: JoinIdentity): void;
  /** Our join is refused, for a reason of this code; the channel is over. */
  onJoinRefused(channel: Channel, code: number): void;
  /** The other side has our answer to its join. */
  onChannelOpened(channel: Channel): void;
  onFrame(channel: Channel, frame: Uint8Array): void;
  /** The other side has left; the channel is over. */
  onPeerLeft(channel: Channel): void;
  /** Its link has ended, and the channel with it. */
  onLinkClosed(channel: Channel, why: string): void;
  /** It was asked to, and does not wait any more. */
  onJoinWithdrawn(offer: IncomingJoin): void;
  /** A `send` was refused, and there is room now. */
  onDrain(): void;
}

/** Somebody has joined, and has no answer yet. */
export interface IncomingJoin {
  readonly link: ChannelLink;
  readonly number: number;
  readonly group: string;
  readonly peer: JoinIdentity;
  /** Set while it waits. */
  owner?: ChannelOwner;
}
