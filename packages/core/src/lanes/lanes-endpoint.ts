/**
 * One Paxos group's endpoint on a pair of transports. It routes each frame to a transport, and
 * merges the two transports' peer up/down events. Each transport is named after the lane (traffic
 * class) that it normally carries: `votes` or `bulk`.
 */
import { frameError } from '../errors/errors.ts';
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

const tickMs = 250;
/** How long to wait for the second transport to connect before reporting a peer as up (1 s). */
const waitTicksMax = 4;
/** Limits how many peers can await a `drain` event. */
const peersAwaitingDrainMax = 1_024;

export class LanesEndpoint implements Endpoint {
  readonly #events: TransportEvents;
  readonly #clock: Clock;
  readonly #onClosed: (endpoint: LanesEndpoint) => void;
  readonly #routes = new Map<ReplicaId, PeerRoutes>();
  /** Peers for which `send` returned false. `drain` is emitted when such a peer next comes up. */
  readonly #peersAwaitingDrain = new Set<ReplicaId>();
  readonly #endpoints: Readonly<Record<Lane, Endpoint>>;
  #listedPeers: readonly PeerAddress[] = [];
  #stopTicks: (() => void) | undefined;
  #isDetached = false;

  constructor(
    local: LocalIdentity,
    events: TransportEvents,
    { votes, bulk }: Readonly<Record<Lane, Transport>>,
    clock: Clock,
    onClosed: (endpoint: LanesEndpoint) => void,
  ) {
    this.#events = events;
    this.#clock = clock;
    this.#onClosed = onClosed;
    const votesEndpoint = votes.open(local, this.#createEvents('votes'));
    try {
      this.#endpoints = {
        votes: votesEndpoint,
        bulk: bulk.open(local, this.#createEvents('bulk')),
      };
    } catch (error) {
      this.detach();
      votesEndpoint.close();
      throw error;
    }
  }

  setPeers(peers: readonly PeerAddress[]): void {
    this.#listedPeers = peers;
    this.#endpoints.votes.setPeers(peers);
    this.#endpoints.bulk.setPeers(peers);
  }

  send(to: ReplicaId, lane: Lane, parts: readonly Uint8Array[]): boolean {
    const transport = this.#routes.get(to)?.transportByLane[lane];
    if (transport !== undefined && this.#endpoints[transport].send(to, lane, parts)) return true;
    if (this.#peersAwaitingDrain.size >= peersAwaitingDrainMax) {
      // The set is full. Reset it to the peers from `setPeers`, so that none of them misses a
      // `drain` event.
      this.#peersAwaitingDrain.clear();
      for (const { id } of this.#listedPeers) this.#peersAwaitingDrain.add(id);
    }
    if (!this.#isDetached) this.#peersAwaitingDrain.add(to);
    return false;
  }

  flush(): void {
    this.#endpoints.votes.flush?.();
    this.#endpoints.bulk.flush?.();
  }

  queuedBytes(to: ReplicaId): number {
    return this.#endpoints.votes.queuedBytes(to) + this.#endpoints.bulk.queuedBytes(to);
  }

  partialFrameBytes(from: ReplicaId): number {
    const transport = this.#routes.get(from)?.transportByLane.bulk;
    return (transport && this.#endpoints[transport].partialFrameBytes?.(from)) ?? 0;
  }

  lastError(peer: ReplicaId): string | undefined {
    if (this.#routes.get(peer)?.activePeer !== undefined) return undefined;
    const errors = (['votes', 'bulk'] as const).flatMap((lane) => {
      const error = this.#endpoints[lane].lastError?.(peer);
      return error === undefined ? [] : `${lane} lane: ${error}`;
    });
    return errors.length === 0 ? undefined : errors.join('; ');
  }

  /** Reports on whichever transport has failed more often. Returns undefined if the peer is up. */
  connectionFailures(peer: ReplicaId): { count: number; lastAgeMs: number } | undefined {
    if (this.#routes.get(peer)?.activePeer !== undefined) return undefined;
    const votes = this.#endpoints.votes.connectionFailures?.(peer);
    const bulk = this.#endpoints.bulk.connectionFailures?.(peer);
    return (bulk?.count ?? 0) > (votes?.count ?? 0) ? bulk : votes;
  }

  close(): void {
    this.detach();
    this.#endpoints.votes.close();
    this.#endpoints.bulk.close();
    this.#onClosed(this);
  }

  /** After this call, the endpoint emits no events and sends no frames. */
  detach(): void {
    this.#isDetached = true;
    this.#stopTicks?.();
    this.#routes.clear();
    this.#peersAwaitingDrain.clear();
  }

  #createEvents(transport: Lane): TransportEvents {
    return {
      frame: (from, frame) => this.#onFrame(transport, from, frame),
      peer: (peer, up) => this.#onPeer(transport, peer, up),
      drain: (to) => {
        if (this.#routes.get(to)?.activePeer !== undefined) this.#events.drain(to);
      },
    };
  }

  #onFrame(transport: Lane, from: PeerIdentity, frame: Uint8Array): void {
    const routes = this.#routes.get(from.id);
    if (routes === undefined) return;
    // The peer is sending, so it considers this replica up. Stop waiting for the other transport.
    if (routes.activePeer === undefined) this.#markUp(routes, routes.peerByTransport[transport]);
    if (this.#isDetached) return;
    if (!routes.isActiveOn(transport)) {
      // The other transport is connected to a different process with the same replica ID. The
      // exception makes this transport disconnect the sender.
      throw frameError(`another instance of replica ${from.id} is already connected`);
    }
    this.#events.frame(from, frame);
  }

  #onPeer(transport: Lane, peer: ConnectedPeer, isUp: boolean): void {
    if (this.#isDetached) return;
    const routes = this.#routes.get(peer.id) ?? new PeerRoutes();
    this.#routes.set(peer.id, routes);
    const { activePeer } = routes;
    const isActivePeerLost = !isUp && routes.isActiveOn(transport);
    routes.peerByTransport[transport] = isUp ? peer : undefined;
    if (isActivePeerLost) routes.activePeer = undefined;
    routes.updateRoutes();
    if (isActivePeerLost && activePeer !== undefined) this.#events.peer(activePeer, /* up */ false);
    if (routes.activePeer === undefined) this.#markUpOrWait(peer, routes);
  }

  /** Reports the peer as up if both transports reach it. Otherwise waits for both to connect. */
  #markUpOrWait(peer: ConnectedPeer, routes: PeerRoutes): void {
    const { votes, bulk } = routes.peerByTransport;
    if (routes.isSamePeerOnBoth) this.#markUp(routes, peer);
    else if (votes === undefined && bulk === undefined) this.#routes.delete(peer.id);
    else if (!this.#isDetached) this.#stopTicks ??= this.#clock.everyMs(tickMs, () => this.#tick());
  }

  #markUp(routes: PeerRoutes, peer: ConnectedPeer | undefined): void {
    if (peer === undefined || this.#isDetached) return;
    routes.activePeer = peer;
    routes.ticksWaited = 0;
    routes.updateRoutes();
    this.#events.peer(peer, /* up */ true);
    if (this.#peersAwaitingDrain.delete(peer.id)) this.#events.drain(peer.id);
  }

  /**
   * Reports peers as up once they have waited long enough for their second transport. The wait is
   * measured in ticks, not elapsed time, so that an event loop stall does not cut it short.
   */
  #tick(): void {
    let isWaiting = false;
    for (const routes of this.#routes.values()) {
      if (routes.activePeer !== undefined) continue;
      routes.ticksWaited += 1;
      if (routes.ticksWaited < waitTicksMax) isWaiting = true;
      else this.#markUp(routes, routes.peerByTransport.votes ?? routes.peerByTransport.bulk);
    }
    if (isWaiting) return;
    this.#stopTicks?.();
    this.#stopTicks = undefined;
  }
}
