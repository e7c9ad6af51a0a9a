/** One group's view of a transport: routes frames and events to and from its peers by ID. */
import type { PeerAddress, ReplicaId } from '@rsl/core';
import type {
  ConnectedPeer,
  Endpoint,
  Lane,
  LocalIdentity,
  PeerIdentity,
  TransportEvents,
} from '@rsl/core/protocol';
import { parseAddress } from '../address.ts';
import type { IncomingJoin } from '../link/channel.ts';
import type { LinkManager, Tickable } from '../link/link-manager.ts';
import { Peer, type PeerOwner } from './peer.ts';
import type { TransportContext } from '../connection/context.ts';

/**
 * The size at which `send` removes peers that no longer exist from `#peersAwaitingDrain`.
 * Otherwise, a non-member could grow the set without bound by using a new ID for each connection.
 */
const purgeThreshold = 1_024;

export class PeerEndpoint implements Endpoint, PeerOwner, Tickable {
  readonly local: LocalIdentity;
  readonly context: TransportContext;
  readonly linkManager: LinkManager;
  readonly #events: TransportEvents;
  readonly #onClose: () => void;
  readonly #peers = new Map<ReplicaId, Peer>();
  /** Peers for which `send` returned false. Each gets a `drain` once it can be sent to again. */
  readonly #peersAwaitingDrain = new Set<ReplicaId>();
  readonly #tickingPeers = new Set<Peer>();
  /** For each peer that has no usable address, a description of the problem. */
  readonly #addressErrors = new Map<ReplicaId, string>();
  #closed = false;

  constructor(
    local: LocalIdentity,
    events: TransportEvents,
    linkManager: LinkManager,
    onClose: () => void,
  ) {
    this.local = local;
    this.linkManager = linkManager;
    this.context = linkManager.linkDeps.context;
    this.#events = events;
    this.#onClose = onClose;
  }

  setPeers(peers: readonly PeerAddress[]): void {
    if (this.#closed) return;
    const { name } = this.linkManager.linkDeps.backend;
    const ids = new Set(peers.map(({ id }) => id));
    for (const peer of this.#peers.values()) if (!ids.has(peer.id)) peer.revokeAdmission();
    this.#addressErrors.clear();
    for (const { id, addresses } of peers) {
      if (id === this.local.id) continue;
      const peer = this.#getOrCreatePeer(id);
      peer.admit();
      const addressText = addresses[name];
      const address = addressText === undefined ? undefined : parseAddress(addressText);
      if (address !== undefined && address.port !== 0) {
        peer.setAddress(address);
        continue;
      }
      // Do not throw: the address comes from the membership, and the peer can still dial us.
      peer.clearAddress();
      const problem = addressText === undefined ? 'is missing' : 'is not a valid host:port';
      this.#addressErrors.set(id, `its ${name} address ${problem}`);
      // Do not warn if the peer has no addresses at all. It is listed only so that it can dial us.
      if (Object.keys(addresses).length === 0) continue;
      this.context.log.writeLimited(
        'warn',
        `${this.local.group} ${id} address`,
        { group: this.local.group, peer: id, transport: name, address: addressText },
        'peer has no usable address for this transport; waiting for it to connect',
      );
    }
  }

  send(to: ReplicaId, lane: Lane, parts: readonly Uint8Array[]): boolean {
    if (this.#peers.get(to)?.send(lane, parts) === true) return true;
    if (this.#closed) return false;
    const awaiting = this.#peersAwaitingDrain;
    if (awaiting.size >= purgeThreshold) {
      for (const id of awaiting) if (!this.#peers.has(id)) awaiting.delete(id);
    }
    awaiting.add(to);
    return false;
  }

  flush(): void {
    this.context.flusher.flush();
  }

  queuedBytes(to: ReplicaId): number {
    return this.#peers.get(to)?.queuedBytes ?? 0;
  }

  partialFrameBytes(from: ReplicaId): number {
    return this.#peers.get(from)?.bulkLane?.partialFrameBytes ?? 0;
  }

  connectionOf(peer: ReplicaId): object | undefined {
    return this.#peers.get(peer)?.bulkLane;
  }

  lastError(id: ReplicaId): string | undefined {
    const peer = this.#peers.get(id);
    return peer?.isUp === true ? undefined : (this.#addressErrors.get(id) ?? peer?.lastError);
  }

  connectionFailures(id: ReplicaId): { count: number; lastAgeMs: number } | undefined {
    return this.#peers.get(id)?.failures;
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    for (const peer of this.#peers.values()) peer.close();
    this.#peers.clear();
    this.#tickingPeers.clear();
    this.#peersAwaitingDrain.clear();
    this.#onClose();
  }

  /** Handles a peer's request to use an existing connection for this group's traffic. */
  onIncomingJoin(join: IncomingJoin): void {
    this.#getOrCreatePeer(join.peer.id).onIncomingJoin(join);
  }

  tick(): 'idle' | 'active' {
    for (const peer of this.#tickingPeers) {
      peer.tick();
      if (!peer.needsTick) this.#tickingPeers.delete(peer);
      if (peer.isUnused) this.#peers.delete(peer.id);
    }
    return this.#tickingPeers.size === 0 ? 'idle' : 'active';
  }

  // ---- calls from `Peer`

  scheduleTicks(peer: Peer): void {
    if (this.#closed) return;
    this.#tickingPeers.add(peer);
    this.linkManager.scheduleTicks(this);
  }

  onFrame(from: PeerIdentity, frame: Uint8Array): void {
    if (!this.#closed) this.#events.frame(from, frame);
  }

  onPeerUp(peer: ConnectedPeer): void {
    if (this.#closed) return;
    this.#events.peer(peer, /* up */ true);
    if (this.#peersAwaitingDrain.has(peer.id)) this.onDrain(peer.id);
  }

  onPeerDown(peer: ConnectedPeer): void {
    if (!this.#closed) this.#events.peer(peer, /* up */ false);
  }

  onDrain(to: ReplicaId): void {
    this.#peersAwaitingDrain.delete(to);
    if (!this.#closed) this.#events.drain(to);
  }

  #getOrCreatePeer(id: ReplicaId): Peer {
    const existing = this.#peers.get(id);
    if (existing !== undefined) return existing;
    const peer = new Peer(id, this);
    this.#peers.set(id, peer);
    return peer;
  }
}
