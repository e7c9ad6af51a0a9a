import { type Membership, emptyMembership, type ReplicaId } from '../paxos/membership.ts';
import type { PeerAddress } from '../ports/transport.ts';

export interface MembershipTrackerContext {
  readonly self: ReplicaId;
  /** What is sent from now on says so. */
  updateEnvelope(membership: Membership): void;
  /** Whom to keep a connection with. */
  connect(peers: readonly PeerAddress[]): void;
  /** Callers hear of it. */
  emitConfiguration(membership: Membership): void;
}

/** Which configuration a replica is in, and with whom it keeps connections because of that. */
export class MembershipTracker {
  readonly #host: MembershipTrackerContext;
  #membership: Membership = emptyMembership;
  #met: readonly PeerAddress[] = [];

  constructor(host: MembershipTrackerContext) {
    this.#host = host;
  }

  get membership(): Membership {
    return this.#membership;
  }

  setMembership(membership: Membership): void {
    this.#membership = membership;
    this.#host.updateEnvelope(membership);
    this.#connect();
    this.#host.emitConfiguration(membership);
  }

  /** With these too, in place of those that were named before. */
  setExtraPeers(peers: readonly PeerAddress[]): void {
    this.#met = peers;
    this.#connect();
  }

  /** A member's address is the one of the configuration, whatever others say. */
  #connect(): void {
    const peers = new Map<ReplicaId, PeerAddress>();
    for (const peer of [...this.#met, ...this.#membership.members]) peers.set(peer.id, peer);
    peers.delete(this.#host.self);
    this.#host.connect([...peers.values()]);
  }
}
