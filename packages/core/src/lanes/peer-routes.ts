/**
 * Routes one peer's traffic over two transports. Traffic is divided into two *lanes*: `votes` for
 * small messages and `bulk` for large ones. Each lane has a preferred transport.
 */
import type { ConnectedPeer, Lane } from '../ports/transport.ts';

/**
 * As a transport name, `votes` means the transport that the votes lane prefers, and `bulk` means
 * the one that the bulk lane prefers.
 */
type TransportName = Lane;

export class PeerRoutes {
  readonly peerByTransport: Record<TransportName, ConnectedPeer | undefined> = {
    votes: undefined,
    bulk: undefined,
  };
  /** Which transport currently carries each lane. Undefined while the peer is down. */
  readonly transportByLane: Record<Lane, TransportName | undefined> = {
    votes: undefined,
    bulk: undefined,
  };
  /** The peer process, once it has been reported to the replica as up. Undefined while down. */
  activePeer: ConnectedPeer | undefined;
  /** Timer ticks spent waiting for the second transport before the peer is reported as up. */
  ticksWaited = 0;

  /** Whether `transport` is connected to the same process as `activePeer`. */
  isActiveOn(transport: TransportName): boolean {
    return isSameProcess(this.activePeer, this.peerByTransport[transport]);
  }

  get isSamePeerOnBoth(): boolean {
    return isSameProcess(this.peerByTransport.votes, this.peerByTransport.bulk);
  }

  /**
   * Routes each lane over its preferred transport if that is up, and otherwise over the other one.
   * Call this after changing `activePeer` or `peerByTransport`.
   */
  updateRoutes(): void {
    const votesIfUp = this.isActiveOn('votes') ? 'votes' : undefined;
    const bulkIfUp = this.isActiveOn('bulk') ? 'bulk' : undefined;
    this.transportByLane.votes = votesIfUp ?? bulkIfUp;
    this.transportByLane.bulk = bulkIfUp ?? votesIfUp;
  }
}

/** `store` identifies a replica's data on disk, and `instance` changes at each start. */
function isSameProcess(a: ConnectedPeer | undefined, b: ConnectedPeer | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  return a === b || (a.store === b.store && a.instance === b.instance);
}
