/** Tracks the replica's current configuration and keeps the transport connected to its peers. */
import { type Membership, emptyMembership, type ReplicaId } from '../paxos/membership.ts';
import type { PeerAddress } from '../ports/transport.ts';
import type { EngineContext } from './engine-context.ts';

export class MembershipTracker {
  readonly #context: Pick<EngineContext, 'connect' | 'self'>;
  #membership: Membership = emptyMembership;
  #extraPeers: readonly PeerAddress[] = [];

  constructor(context: Pick<EngineContext, 'connect' | 'self'>) {
    this.#context = context;
  }

  get membership(): Membership {
    return this.#membership;
  }

  setMembership(membership: Membership): void {
    this.#membership = membership;
    this.#connect();
  }

  /** Replaces the list of peers to stay connected to in addition to the members. */
  setExtraPeers(peers: readonly PeerAddress[]): void {
    this.#extraPeers = peers;
    this.#connect();
  }

  /** If a member is also an extra peer, the address from the configuration is used. */
  #connect(): void {
    const peers = new Map<ReplicaId, PeerAddress>();
    for (const peer of [...this.#extraPeers, ...this.#membership.members]) peers.set(peer.id, peer);
    peers.delete(this.#context.self.id);
    this.#context.connect([...peers.values()]);
  }
}
