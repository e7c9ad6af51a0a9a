import type { Limits } from '@rsl/core';
import type {
  ConnectedPeer,
  Endpoint,
  Lane,
  LocalIdentity,
  PeerAddress,
  PeerIdentity,
  ReplicaId,
  TransportEvents,
} from '@rsl/core/protocol';
import { parseAddress } from '../address.ts';
import type { IncomingJoin } from '../link/channel.ts';
import type { LinkManager, Tickable } from '../link/link-manager.ts';
import { Peer, type PeerOwner } from './peer.ts';
import type { TransportContext } from '../connection/context.ts';

/** One group's part of a transport: its peers, by id. */
export class PeerEndpoint implements Endpoint, PeerOwner, Tickable {
  readonly local: LocalIdentity;
  readonly limits: Limits;
  readonly context: TransportContext;
  readonly linkManager: LinkManager;
  readonly #on: TransportEvents;
  readonly #whenClosed: () => void;
  readonly #peers = new Map<ReplicaId, Peer>();
  /** Whoever a send was refused to: a drain is due when there is room, or when it is up again. */
  readonly #refused = new Set<ReplicaId>();
  /** Peers that are to be ticked. */
  readonly #restless = new Set<Peer>();
  #closed = false;

  constructor(
    local: LocalIdentity,
    on: TransportEvents,
    limits: Limits,
    neighbours: LinkManager,
    whenClosed: () => void,
  ) {
    this.local = local;
    this.limits = limits;
    this.linkManager = neighbours;
    this.context = neighbours.linkDeps.context;
    this.#on = on;
    this.#whenClosed = whenClosed;
  }

  setPeers(peers: readonly PeerAddress[]): void {
    if (this.#closed) return;
    const { name } = this.linkManager.linkDeps.backend;
    const wanted = new Set(peers.map(({ id }) => id));
    for (const peer of this.#peers.values()) if (!wanted.has(peer.id)) peer.clearAddress();
    for (const { id, addresses } of peers) {
      if (id === this.local.id) continue;
      const text = addresses[name];
      const address = text === undefined ? undefined : parseAddress(text);
      if (address !== undefined && address.port !== 0) {
        this.#peerOf(id).setAddress(address);
        continue;
      }
      // The address came from a membership, not from our caller: it may still dial us.
      this.#peers.get(id)?.clearAddress();
      this.context.log.rateLimited(
        'warn',
        `${this.local.group} ${id} address`,
        { group: this.local.group, peer: id, transport: name, address: text },
        'a peer has no address of this transport that can be dialed; waiting for it to dial',
      );
    }
  }

  send(to: ReplicaId, lane: Lane, parts: readonly Uint8Array[]): boolean {
    if (this.#peers.get(to)?.send(lane, parts) === true) return true;
    if (!this.#closed) this.#refused.add(to);
    return false;
  }

  queuedBytes(to: ReplicaId): number {
    return this.#peers.get(to)?.queuedBytes ?? 0;
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    for (const peer of this.#peers.values()) peer.close();
    this.#peers.clear();
    this.#restless.clear();
    this.#refused.clear();
    this.#whenClosed();
  }

  /** A join for this replica. */
  onIncomingJoin(offer: IncomingJoin): void {
    this.#peerOf(offer.peer.id).onIncomingJoin(offer);
  }

  tick(): 'idle' | 'active' {
    for (const peer of this.#restless) {
      peer.tick();
      if (!peer.needsTick) this.#restless.delete(peer);
      if (peer.isUnused) this.#peers.delete(peer.id);
    }
    return this.#restless.size === 0 ? 'idle' : 'active';
  }

  // What a peer says to its host.

  scheduleTicks(peer: Peer): void {
    if (this.#closed) return;
    this.#restless.add(peer);
    this.linkManager.scheduleTicks(this);
  }

  onFrame(from: PeerIdentity, frame: Uint8Array): void {
    if (!this.#closed) this.#on.frame(from, frame);
  }

  onPeerUp(peer: ConnectedPeer): void {
    if (this.#closed) return;
    this.#on.peer(peer, true);
    if (this.#refused.has(peer.id)) this.onDrain(peer.id);
  }

  onPeerDown(peer: ConnectedPeer): void {
    if (!this.#closed) this.#on.peer(peer, false);
  }

  onDrain(to: ReplicaId): void {
    this.#refused.delete(to);
    if (!this.#closed) this.#on.drain(to);
  }

  #peerOf(id: ReplicaId): Peer {
    const known = this.#peers.get(id);
    if (known !== undefined) return known;
    const peer = new Peer(id, this);
    this.#peers.set(id, peer);
    return peer;
  }
}
