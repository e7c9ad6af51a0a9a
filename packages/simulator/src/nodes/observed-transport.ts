/** Watches the frames between a node and its real transport, for checkers and frame faults. */
import type { Factory, PeerAddress, ReplicaId } from '@rsl/core';
import type { Endpoint, Lane, PeerIdentity, Transport, TransportEvents } from '@rsl/core/protocol';

export interface FrameEvents {
  beforeSend(): void;
  /** The transport has accepted a frame. */
  sent(to: ReplicaId, lane: Lane, frame: Uint8Array): void;
  /** A frame has arrived. Returns false to withhold it from the node. */
  admit(from: PeerIdentity, frame: Uint8Array): boolean;
}

/** Each instance describes one run of a node, from its start until it exits. */
export class ObservedTransport {
  readonly #connected = new Map<ReplicaId, PeerIdentity>();
  #endpoint: Endpoint | undefined;
  #events: TransportEvents | undefined;
  /** The peers that the node admits and dials. */
  peers: readonly PeerAddress[] = [];
  /** Called when the link to a peer is given up. */
  onDisconnected: ((peer: ReplicaId) => void) | undefined;

  /** The number of bytes queued for the peer with the largest backlog. */
  get longestQueueBytes(): number {
    const queues = [...this.#connected.keys()].map((id) => this.#endpoint?.queuedBytes(id) ?? 0);
    return Math.max(0, ...queues);
  }

  isConnectedTo(peer: ReplicaId): boolean {
    return this.#connected.has(peer);
  }

  /** Whether the peer is connected, and with this store. */
  isConnectedToStore({ id, store }: PeerIdentity): boolean {
    return this.#connected.get(id)?.store === store;
  }

  /**
   * Hands the node a frame that was withheld. The frame is lost unless the store that sent it is
   * connected now, because a transport never attributes one store's frame to another.
   */
  deliver(from: PeerIdentity, frame: Uint8Array): void {
    if (this.isConnectedToStore(from)) this.#events?.frame(from, frame);
  }

  observe(factory: Factory<Transport>, on: FrameEvents): Factory<Transport> {
    return {
      ...factory,
      open: async (context) => {
        const transport = await factory.open(context);
        return {
          address: transport.address,
          open: (local, events) =>
            this.#observeEndpoint(transport.open(local, this.#observeEvents(events, on)), on),
          close: () => {
            this.#connected.clear();
            return transport.close();
          },
        };
      },
    };
  }

  #observeEvents(events: TransportEvents, on: FrameEvents): TransportEvents {
    this.#events = events;
    return {
      frame(from, frame) {
        if (on.admit(from, frame)) events.frame(from, frame);
      },
      peer: (peer, isUp) => {
        if (isUp) this.#connected.set(peer.id, peer);
        else this.#connected.delete(peer.id);
        if (!isUp) this.onDisconnected?.(peer.id);
        events.peer(peer, isUp);
      },
      drain: (to) => events.drain(to),
    };
  }

  #observeEndpoint(endpoint: Endpoint, on: FrameEvents): Endpoint {
    const send = endpoint.send.bind(endpoint);
    const setPeers = endpoint.setPeers.bind(endpoint);
    this.#endpoint = endpoint;
    endpoint.send = (to, lane, parts) => {
      on.beforeSend();
      const isAccepted = send(to, lane, parts);
      if (isAccepted)
        on.sent(to, lane, parts.length > 1 ? Buffer.concat(parts) : (parts[0] as Uint8Array));
      return isAccepted;
    };
    endpoint.setPeers = (peers) => {
      this.peers = peers;
      setPeers(peers);
    };
    return endpoint;
  }
}
