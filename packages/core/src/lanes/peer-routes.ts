import type { ConnectedPeer, Lane } from '../ports/transport.ts';

/** One peer on two transports, each named after the lane that is its own. */
export class PeerRoutes {
  /** Who is at the other end of each. */
  readonly peerByTransport: Record<Lane, ConnectedPeer | undefined> = {
    votes: undefined,
    bulk: undefined,
  };
  /** Which of the transports carries which lane, while it is up. */
  readonly transportByLane: Record<Lane, Lane | undefined> = { votes: undefined, bulk: undefined };
  /** Whom others have been told of. */
  activePeer: ConnectedPeer | undefined;
  /** So long it is waited for. */
  ticksWaited = 0;

  /** Whoever is up is at the other end of this transport. */
  isActiveOn(way: Lane): boolean {
    return isSame(this.activePeer, this.peerByTransport[way]);
  }

  get isSamePeerOnBoth(): boolean {
    return isSame(this.peerByTransport.votes, this.peerByTransport.bulk);
  }

  /** To be called after each change: a lane takes its own transport where it can. */
  updateRoutes(): void {
    const [votes, bulk] = [this.isActiveOn('votes'), this.isActiveOn('bulk')];
    this.transportByLane.votes = votes ? 'votes' : bulk ? 'bulk' : undefined;
    this.transportByLane.bulk = bulk ? 'bulk' : votes ? 'votes' : undefined;
  }
}

/** The same start of the same store. */
function isSame(one: ConnectedPeer | undefined, other: ConnectedPeer | undefined): boolean {
  if (one === undefined || other === undefined) return false;
  return one === other || (one.store === other.store && one.instance === other.instance);
}
