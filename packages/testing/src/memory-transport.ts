/**
 * The in-memory Transport. Each replica opens an endpoint, and a link connects two endpoints. Each
 * link has two send queues, called lanes: `votes` for small messages and `bulk` for large ones. A
 * *guest* is a connected peer that `setPeers` has not listed. It is limited to small frames, and is
 * disconnected after a timeout.
 */
import {
  type Clock,
  type Factory,
  InvalidOptionError,
  type Limits,
  type PeerAddress,
  type ReplicaId,
} from '@rsl/core';
import {
  coreModuleUrl,
  type Endpoint,
  guestFrameBytesMax,
  guestQueueBytesMax,
  type Lane,
  type LocalIdentity,
  type ProcessContext,
  type Transport,
  type TransportEvents,
} from '@rsl/core/protocol';
import { concatBytes } from './concat-bytes.ts';
import type { SimulatedLinks } from './simulated-links.ts';

/**
 * Decides how a frame is delivered. Returns one delay in milliseconds per delivery: `[]` drops the
 * frame, `[5]` delivers it after 5 ms, and `[5, 20]` delivers it twice. If bandwidth is limited,
 * the delays start once the frame has been transmitted.
 */
export type DeliveryPolicy = (
  from: ReplicaId,
  to: ReplicaId,
  lane: Lane,
  frame: Uint8Array,
) => readonly number[];

/** Controls delivery on a `MemoryNetwork`. By default, every frame arrives once and in order. */
export interface MemoryNetworkOptions {
  /** Calls `run` after `delayMs`. The default ignores the delay and uses `clock.defer`. */
  readonly schedule?: (delayMs: number, run: () => void) => void;
  /** Defaults to one delivery with no delay. */
  readonly deliveryDelays?: DeliveryPolicy;
  /** How long a peer stays connected if `setPeers` does not list it. Defaults to 5000. */
  readonly guestTimeoutMs?: number;
}

/**
 * Connects transports within one process, for tests and examples. Any string is a
 * valid address. Give each member its address as `addresses: { memory: address }`.
 */
export class MemoryNetwork {
  readonly #options: MemoryNetworkOptions;
  readonly transports = new Map<string, MemoryTransport>();
  /** See `MemoryNetworkOptions`. */
  readonly guestTimeoutMs: number;
  /** Replace this to simulate a partition, and call `updateConnections` after each change. */
  isReachable: (a: ReplicaId, b: ReplicaId) => boolean = () => true;
  /** Set this to limit the bandwidth, or to count the bytes that are sent. */
  links: SimulatedLinks | undefined;

  constructor(options: MemoryNetworkOptions = {}) {
    this.#options = options;
    this.guestTimeoutMs = options.guestTimeoutMs ?? 5_000;
  }

  /** Calls `run` through the `schedule` option, or else through `clock.defer`. */
  schedule(delayMs: number, clock: Clock, run: () => void): void {
    const { schedule } = this.#options;
    if (schedule !== undefined) schedule(delayMs, run);
    else clock.defer(run);
  }

  /** Applies the network's `DeliveryPolicy` to a frame. */
  deliveryDelays(from: ReplicaId, to: ReplicaId, lane: Lane, frame: Uint8Array): readonly number[] {
    return this.#options.deliveryDelays?.(from, to, lane, frame) ?? [0];
  }

  /** Disconnects unreachable peers and connects reachable ones. */
  updateConnections(): void {
    for (const a of this.endpoints()) {
      for (const peer of a.connectedPeers.values()) {
        if (!this.isReachable(a.local.id, peer.local.id)) a.unlink(peer);
      }
    }
    for (const a of this.endpoints())
      for (const { id, addresses } of a.knownPeers) this.#connect(a, id, addresses.memory);
  }

  /** Delivers a frame immediately if the replicas are connected. Lets tests inject frames. */
  deliver(from: ReplicaId, to: ReplicaId, frame: Uint8Array): void {
    for (const endpoint of this.endpoints())
      if (endpoint.local.id === to) endpoint.receive(from, frame);
  }

  /** Resets the connection between two replicas. `updateConnections` reconnects them. */
  disconnect(a: ReplicaId, b: ReplicaId): void {
    for (const endpoint of this.endpoints()) {
      const peer = endpoint.local.id === a ? endpoint.connectedPeers.get(b) : undefined;
      if (peer !== undefined) endpoint.unlink(peer);
    }
  }

  /** Yields the endpoints of all transports. */
  *endpoints(): Iterable<MemoryEndpoint> {
    for (const transport of this.transports.values()) yield* transport.endpoints.values();
  }

  #connect(a: MemoryEndpoint, id: ReplicaId, address: string | undefined): void {
    const b = this.transports.get(address ?? '')?.endpoints.get(a.local.group);
    if (b === undefined || b === a || b.local.id !== id || a.local.id === id) return;
    // A handler for an earlier connection event may have closed this endpoint.
    if (a.isClosed) return;
    if (a.connectedPeers.has(id) || b.connectedPeers.has(a.local.id)) return;
    if (this.isReachable(a.local.id, id)) a.link(b);
  }
}

/** Returns a factory for a transport that listens on `network` at `address`. */
export function memoryTransport(
  network: MemoryNetwork,
  address: string,
): Factory<Transport, ProcessContext> {
  return {
    coreModuleUrl,
    open: async ({ clock, limits }) => {
      const transport = new MemoryTransport(network, address, clock, limits);
      network.transports.set(address, transport);
      return transport;
    },
  };
}

export class MemoryTransport implements Transport {
  readonly address: string;
  readonly network: MemoryNetwork;
  readonly clock: Clock;
  readonly limits: Limits;
  readonly endpoints = new Map<string, MemoryEndpoint>();

  constructor(network: MemoryNetwork, address: string, clock: Clock, limits: Limits) {
    this.network = network;
    this.address = address;
    this.clock = clock;
    this.limits = limits;
  }

  open(local: LocalIdentity, events: TransportEvents): Endpoint {
    if (this.endpoints.has(local.group)) {
      throw new InvalidOptionError('group', `${local.group} is already open`);
    }
    const endpoint = new MemoryEndpoint(this, local, events);
    this.endpoints.set(local.group, endpoint);
    this.network.updateConnections();
    return endpoint;
  }

  async close(): Promise<void> {
    for (const endpoint of this.endpoints.values()) endpoint.close();
    if (this.network.transports.get(this.address) === this) {
      this.network.transports.delete(this.address);
    }
    this.network.updateConnections();
  }
}

/** What an endpoint keeps about one peer, also while the peer is disconnected. */
class PeerState {
  /** The peer's endpoint, while it is connected. */
  endpoint: MemoryEndpoint | undefined;
  /** Counts connections, to recognize frames that were sent on an earlier connection. */
  connectionCount = 0;
  readonly votes = { queuedBytes: 0 };
  readonly bulk = { queuedBytes: 0 };
  isAwaitingDrain = false;
  /** Cancels the timer that disconnects the peer. Set only while the peer is a guest. */
  cancelGuestTimer: (() => void) | undefined;
  /** The peer's state about this endpoint. Set on each connection. */
  reverse: PeerState | undefined;

  get isGuest(): boolean {
    return this.cancelGuestTimer !== undefined;
  }
}

export class MemoryEndpoint implements Endpoint {
  readonly local: LocalIdentity;
  readonly connectedPeers = new Map<ReplicaId, MemoryEndpoint>();
  knownPeers: readonly PeerAddress[] = [];
  readonly #transport: MemoryTransport;
  readonly #events: TransportEvents;
  readonly #peerStates = new Map<ReplicaId, PeerState>();
  #isClosed = false;

  constructor(transport: MemoryTransport, local: LocalIdentity, events: TransportEvents) {
    this.#transport = transport;
    this.local = local;
    this.#events = events;
  }

  setPeers(peers: readonly PeerAddress[]): void {
    this.knownPeers = peers;
    for (const peer of this.connectedPeers.values()) {
      const state = this.#stateOf(peer.local.id);
      const wasGuest = state.isGuest;
      this.#updateGuest(peer);
      if (!wasGuest || state.isGuest) continue;
      // The peer is no longer a guest, so both sides can retry the frames that were too large.
      this.#scheduleDrain(peer.local.id);
      peer.#scheduleDrain(this.local.id);
    }
    this.#transport.network.updateConnections();
  }

  send(to: ReplicaId, lane: Lane, parts: readonly Uint8Array[]): boolean {
    const { limits } = this.#transport;
    const state = this.#stateOf(to);
    const peer = state.endpoint;
    let bytes = 0;
    for (const part of parts) bytes += part.length;
    const queue = lane === 'votes' ? state.votes : state.bulk;
    const isGuestLink = state.isGuest || state.reverse?.isGuest === true;
    if (peer === undefined || (isGuestLink && bytes > guestFrameBytesMax)) {
      state.isAwaitingDrain = true;
      return false;
    }
    const queueBytesMax = isGuestLink
      ? Math.min(limits.sendQueueBytesMax, guestQueueBytesMax)
      : limits.sendQueueBytesMax;
    // As on a real connection, a frame must fit the limits of both ends.
    const frameBytesMax = Math.min(limits.frameBytesMax, peer.#transport.limits.frameBytesMax);
    if (queue.queuedBytes + bytes > queueBytesMax || bytes > frameBytesMax) {
      state.isAwaitingDrain = true;
      // An empty queue has no frame whose departure would emit `drain`, so schedule the event here.
      if (queue.queuedBytes === 0) this.#scheduleDrain(to);
      return false;
    }
    queue.queuedBytes += bytes;
    this.#transmit(state, peer, lane, concatBytes(parts, bytes), () => {
      queue.queuedBytes = Math.max(0, queue.queuedBytes - bytes);
      if (state.isAwaitingDrain) this.#emitDrain(to);
    });
    return true;
  }

  #transmit(
    state: PeerState,
    peer: MemoryEndpoint,
    lane: Lane,
    frame: Uint8Array,
    onDequeued: () => void,
  ): void {
    const { network, clock } = this.#transport;
    const from = this.local.id;
    const to = peer.local.id;
    const { connectionCount } = state;
    const isSameLink = (): boolean =>
      state.endpoint === peer && state.connectionCount === connectionCount;
    const delays = network.deliveryDelays(from, to, lane, frame);
    const deliver = (): void => {
      if (isSameLink()) peer.#receive(this, delays.length > 1 ? frame.slice() : frame);
    };
    const { links } = network;
    const isThrottled = links !== undefined && links.onSend(from, to, frame);
    // Check the link again, because a test's `deliveryDelays` callback may call `disconnect`.
    if (isThrottled && isSameLink()) {
      const onTransmitted = (): void => {
        for (const delayMs of delays) network.schedule(delayMs, clock, deliver);
      };
      return links.transmit(from, to, lane, { bytes: frame.length, onDequeued, onTransmitted });
    }
    // The frame occupies the queue until its first copy is delivered, or until it is dropped.
    network.schedule(delays[0] ?? 0, clock, () => {
      onDequeued();
      if (delays.length > 0) deliver();
    });
    for (let i = 1; i < delays.length; i += 1)
      network.schedule(delays[i] as number, clock, deliver);
  }

  queuedBytes(to: ReplicaId): number {
    const { votes, bulk } = this.#stateOf(to);
    return votes.queuedBytes + bulk.queuedBytes;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    // Deregister first, because a handler of the disconnect event may try to reconnect.
    this.#transport.endpoints.delete(this.local.group);
    for (const peer of this.connectedPeers.values()) this.unlink(peer);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  link(peer: MemoryEndpoint): void {
    const { id } = peer.local;
    this.#addConnection(peer);
    peer.#addConnection(this);
    this.#updateGuest(peer);
    peer.#updateGuest(this);
    this.#emitPeer(peer, 'up');
    // Check the link again, because the event handler that just ran may have broken it.
    if (this.connectedPeers.get(id) === peer) peer.#emitPeer(this, 'up');
  }

  unlink(peer: MemoryEndpoint): void {
    if (this.connectedPeers.get(peer.local.id) !== peer) return;
    this.connectedPeers.delete(peer.local.id);
    peer.connectedPeers.delete(this.local.id);
    this.#stateOf(peer.local.id).endpoint = peer.#stateOf(this.local.id).endpoint = undefined;
    const { links } = this.#transport.network;
    links?.discard(this.local.id, peer.local.id);
    links?.discard(peer.local.id, this.local.id);
    this.#updateGuest(peer);
    peer.#updateGuest(this);
    this.#emitPeer(peer, 'down');
    peer.#emitPeer(this, 'down');
  }

  receive(from: ReplicaId, frame: Uint8Array): void {
    const sender = this.connectedPeers.get(from);
    if (sender !== undefined) this.#receive(sender, new Uint8Array(frame));
  }

  #addConnection(peer: MemoryEndpoint): void {
    const state = this.#stateOf(peer.local.id);
    state.endpoint = peer;
    state.connectionCount += 1;
    state.reverse = peer.#stateOf(this.local.id);
    this.connectedPeers.set(peer.local.id, peer);
  }

  /** Starts or cancels a peer's guest timeout after the connection or `knownPeers` has changed. */
  #updateGuest(peer: MemoryEndpoint): void {
    const { id } = peer.local;
    const state = this.#stateOf(id);
    const isGuest =
      this.connectedPeers.has(id) && !this.knownPeers.some((known) => known.id === id);
    if (!isGuest) {
      state.cancelGuestTimer?.();
      state.cancelGuestTimer = undefined;
    } else if (!state.isGuest) {
      const { clock, network } = this.#transport;
      // The timer fires only once, because `unlink` cancels it.
      state.cancelGuestTimer = clock.everyMs(network.guestTimeoutMs, () => {
        this.unlink(peer);
        network.updateConnections();
      });
    }
  }

  #scheduleDrain(to: ReplicaId): void {
    const { clock, network } = this.#transport;
    if (this.#stateOf(to).isAwaitingDrain) network.schedule(0, clock, () => this.#emitDrain(to));
  }

  #emitPeer({ local }: MemoryEndpoint, state: 'up' | 'down'): void {
    const up = state === 'up';
    if (this.#isClosed) return;
    const { id, store, instance } = local;
    this.#events.peer({ id, store, instance }, up);
    if (up) this.#emitDrain(id);
  }

  #receive(from: MemoryEndpoint, frame: Uint8Array): void {
    const { id, store } = from.local;
    if (this.#isClosed) return;
    // Drop a large frame if its sender became a guest while the frame was in flight.
    if (frame.length > guestFrameBytesMax && this.#stateOf(id).isGuest) return;
    try {
      this.#events.frame({ id, store }, frame);
    } catch {
      this.unlink(from);
      const { clock, network } = this.#transport;
      network.schedule(0, clock, () => network.updateConnections());
    }
  }

  #stateOf(peer: ReplicaId): PeerState {
    let state = this.#peerStates.get(peer);
    if (state === undefined) this.#peerStates.set(peer, (state = new PeerState()));
    return state;
  }

  /** Emits `drain` if a send was rejected and the peer is connected. */
  #emitDrain(to: ReplicaId): void {
    const state = this.#stateOf(to);
    if (this.#isClosed || state.endpoint === undefined || !state.isAwaitingDrain) return;
    state.isAwaitingDrain = false;
    this.#events.drain(to);
  }
}
