/** Tracks one peer's connections on the `votes` and `bulk` transports, and routes its traffic. */
import type { ConnectedPeer, Lane } from '../ports/transport.ts';

/** A `Lane` names a class of traffic, and also the transport that normally carries that class. */
export class PeerRoutes {
  readonly peerByTransport: Record<Lane, ConnectedPeer | undefined> = {
    votes: undefined,
    bulk: undefined,
  };
  /** Which transport currently carries each lane. Undefined while the peer is down. */
  readonly transportByLane: Record<Lane, Lane | undefined> = { votes: undefined, bulk: undefined };
  /** The peer's store ID and process instance when it was reported as up. Undefined while down. */
  activePeer: ConnectedPeer | undefined;
  /** How long the peer has been connected on one transport while waiting for the other. */
  ticksWaited = 0;

  /** Whether `transport` is connected to the same instance as `activePeer`. */
  isActiveOn(transport: Lane): boolean {
    return isSameInstance(this.activePeer, this.peerByTransport[transport]);
  }

  get isSamePeerOnBoth(): boolean {
    return isSameInstance(this.peerByTransport.votes, this.peerByTransport.bulk);
  }

  /** Call after any field changes. A lane uses the other transport only if its own is down. */
  updateRoutes(): void {
    const [votes, bulk] = [this.isActiveOn('votes'), this.isActiveOn('bulk')];
    this.transportByLane.votes = votes ? 'votes' : bulk ? 'bulk' : undefined;
    this.transportByLane.bulk = bulk ? 'bulk' : votes ? 'votes' : undefined;
  }
}

function isSameInstance(a: ConnectedPeer | undefined, b: ConnectedPeer | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  return a === b || (a.store === b.store && a.instance === b.instance);
}
