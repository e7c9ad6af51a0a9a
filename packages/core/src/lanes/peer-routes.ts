/** Tracks how two transports reach one peer. Each transport is named after its default lane. */
import type { ConnectedPeer, Lane } from '../ports/transport.ts';

export class PeerRoutes {
  readonly peerByTransport: Record<Lane, ConnectedPeer | undefined> = {
    votes: undefined,
    bulk: undefined,
  };
  /** Which transport currently carries each lane. Undefined while the peer is down. */
  readonly transportByLane: Record<Lane, Lane | undefined> = { votes: undefined, bulk: undefined };
  /** The peer that was reported as up, if any. */
  activePeer: ConnectedPeer | undefined;
  /** Ticks spent waiting for the second transport. */
  ticksWaited = 0;

  /** Whether this transport is connected to the active peer. */
  isActiveOn(transport: Lane): boolean {
    return isSameInstance(this.activePeer, this.peerByTransport[transport]);
  }

  get isSamePeerOnBoth(): boolean {
    return isSameInstance(this.peerByTransport.votes, this.peerByTransport.bulk);
  }

  /** Call after every change. Each lane prefers its own transport. */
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
