import { FrameError } from '../errors/errors.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Clock } from '../ports/clock.ts';
import type {
  ConnectedPeer,
  Endpoint,
  Lane,
  LocalIdentity,
  PeerAddress,
  PeerIdentity,
  Transport,
  TransportEvents,
} from '../ports/transport.ts';
import { PeerRoutes } from './peer-routes.ts';

/** So long, four ticks of it, a peer is waited for that one transport reaches and one does not. */
const tickMs = 250;
const ticksAloneMax = 4;

/** One group on two transports. */
export class LanesEndpoint implements Endpoint {
  readonly #on: TransportEvents;
  readonly #clock: Clock;
  readonly #whenClosed: (endpoint: LanesEndpoint) => void;
  readonly #contacts = new Map<ReplicaId, PeerRoutes>();
  /** Whoever a send was refused to. A transport tells only of its own refusals. */
  readonly #refused = new Set<ReplicaId>();
  readonly #ways: Readonly<Record<Lane, Endpoint>>;
  #stopTicking: (() => void) | undefined;
  #isSilent = false;

  constructor(
    local: LocalIdentity,
    on: TransportEvents,
    { votes, bulk }: Readonly<Record<Lane, Transport>>,
    clock: Clock,
    whenClosed: (endpoint: LanesEndpoint) => void,
  ) {
    this.#on = on;
    this.#clock = clock;
    this.#whenClosed = whenClosed;
    const first = votes.open(local, this.#eventsOf('votes'));
    try {
      this.#ways = { votes: first, bulk: bulk.open(local, this.#eventsOf('bulk')) };
    } catch (error) {
      this.detach();
      first.close();
      throw error;
    }
  }

  setPeers(peers: readonly PeerAddress[]): void {
    this.#ways.votes.setPeers(peers);
    this.#ways.bulk.setPeers(peers);
  }

  send(to: ReplicaId, lane: Lane, parts: readonly Uint8Array[]): boolean {
    const way = this.#contacts.get(to)?.transportByLane[lane];
    if (way !== undefined && this.#ways[way].send(to, lane, parts)) return true;
    if (!this.#isSilent) this.#refused.add(to);
    return false;
  }

  queuedBytes(to: ReplicaId): number {
    return this.#ways.votes.queuedBytes(to) + this.#ways.bulk.queuedBytes(to);
  }

  close(): void {
    this.detach();
    this.#ways.votes.close();
    this.#ways.bulk.close();
    this.#whenClosed(this);
  }

  /** No event comes after it, and nothing more is sent. */
  detach(): void {
    this.#isSilent = true;
    this.#stopTicking?.();
    this.#contacts.clear();
    this.#refused.clear();
  }

  #eventsOf(way: Lane): TransportEvents {
    return {
      frame: (from, frame) => this.#frame(way, from, frame),
      peer: (peer, up) => this.#changed(way, peer, up),
      drain: (to) => {
        if (this.#contacts.get(to)?.activePeer !== undefined) this.#on.drain(to);
      },
    };
  }

  #frame(way: Lane, from: PeerIdentity, frame: Uint8Array): void {
    const contact = this.#contacts.get(from.id);
    if (contact === undefined) return;
    // Its other side has not waited for longer, or has been quicker: for it we are up.
    if (contact.activePeer === undefined) this.#cameUp(contact, contact.peerByTransport[way]);
    if (this.#isSilent) return;
    if (!contact.isActiveOn(way)) {
      // A twin, or a life of it that has ended. This ends the connection, like any bad frame.
      throw new FrameError(`another store or start of replica ${from.id} is connected`);
    }
    this.#on.frame(from, frame);
  }

  #changed(way: Lane, peer: ConnectedPeer, isUp: boolean): void {
    if (this.#isSilent) return;
    const contact = this.#contacts.get(peer.id) ?? new PeerRoutes();
    this.#contacts.set(peer.id, contact);
    const { activePeer } = contact;
    const breaks = !isUp && contact.isActiveOn(way);
    contact.peerByTransport[way] = isUp ? peer : undefined;
    if (breaks) contact.activePeer = undefined;
    contact.updateRoutes();
    if (breaks && activePeer !== undefined) this.#on.peer(activePeer, false);
    if (contact.activePeer === undefined) this.#await(peer, contact);
  }

  /** It is up once both transports reach it, or after a while. */
  #await(peer: ConnectedPeer, contact: PeerRoutes): void {
    if (contact.isSamePeerOnBoth) this.#cameUp(contact, peer);
    else if (
      contact.peerByTransport.votes === undefined &&
      contact.peerByTransport.bulk === undefined
    ) {
      this.#contacts.delete(peer.id);
    } else if (!this.#isSilent) {
      this.#stopTicking ??= this.#clock.everyMs(tickMs, () => this.#tick());
    }
  }

  #cameUp(contact: PeerRoutes, peer: ConnectedPeer | undefined): void {
    if (peer === undefined || this.#isSilent) return;
    contact.activePeer = peer;
    contact.ticksWaited = 0;
    contact.updateRoutes();
    this.#on.peer(peer, true);
    if (this.#refused.delete(peer.id)) this.#on.drain(peer.id);
  }

  /** Ticks are counted, not time: after a standstill of ours there is much to be heard first. */
  #tick(): void {
    let isWaiting = false;
    for (const contact of this.#contacts.values()) {
      if (contact.activePeer !== undefined) continue;
      contact.ticksWaited += 1;
      if (contact.ticksWaited < ticksAloneMax) isWaiting = true;
      else this.#cameUp(contact, contact.peerByTransport.votes ?? contact.peerByTransport.bulk);
    }
    if (isWaiting) return;
    this.#stopTicking?.();
    this.#stopTicking = undefined;
  }
}
