import { InvalidOptionError } from '../errors/errors.ts';
import type { Limits } from '../limits.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Clock } from '../ports/clock.ts';
import type { Port, ProcessContext } from '../ports/port.ts';
import type {
  Endpoint,
  Lane,
  LocalIdentity,
  PeerAddress,
  Transport,
  TransportEvents,
} from '../ports/transport.ts';
import { concatBytes } from './concat-bytes.ts';

/** Decides the fate of one frame: when it arrives, in milliseconds; never, or more than once. The
 * first arrival is the one that the sender's queue waits for. */
export type DeliveryPolicy = (
  from: ReplicaId,
  to: ReplicaId,
  lane: Lane,
  frame: Uint8Array,
) => readonly number[];

/** What becomes of frames: all arrive, once and in order, unless given. */
export interface MemoryNetworkOptions {
  /** Runs something in the network after a while; the receiver's clock unless given. */
  readonly schedule?: (delayMs: number, run: () => void) => void;
  /** Every frame arrives once and at once unless given. */
  readonly deliveryDelays?: DeliveryPolicy;
  /** A frame arrives also on a later connection of the same two replicas; false unless given. */
  readonly deliverAfterReconnect?: boolean;
}

/**
 * The in-memory twin of a network: transports of one process that find each other by any string as
 * address, under the name `memory`. For tests, examples and the simulator.
 */
export class MemoryNetwork {
  readonly #options: MemoryNetworkOptions;
  readonly transports = new Map<string, MemoryTransport>();
  /** Frames under way survive their sender and their connection, as they may in a network. */
  readonly deliverAfterReconnect: boolean;
  /** Whether these two can hear each other at all; a connection breaks when they cannot. */
  isReachable: (a: ReplicaId, b: ReplicaId) => boolean = () => true;

  constructor(options: MemoryNetworkOptions = {}) {
    this.#options = options;
    this.deliverAfterReconnect = options.deliverAfterReconnect ?? false;
  }

  /** Runs something in the network after a while. */
  schedule(delayMs: number, clock: Clock, run: () => void): void {
    const { schedule } = this.#options;
    if (schedule !== undefined) schedule(delayMs, run);
    else clock.defer(run);
  }

  /** When this frame arrives, in milliseconds; never, or more than once. */
  deliveryDelays(from: ReplicaId, to: ReplicaId, lane: Lane, frame: Uint8Array): readonly number[] {
    return this.#options.deliveryDelays?.(from, to, lane, frame) ?? [0];
  }

  /** Connects whoever can be, and disconnects whoever cannot hear the other any more. */
  updateConnections(): void {
    for (const a of this.endpoints()) {
      for (const link of a.links.values()) {
        if (!this.isReachable(a.local.id, link.local.id)) a.unlink(link);
      }
    }
    for (const a of this.endpoints())
      for (const { id, addresses } of a.knownPeers) this.#connect(a, id, addresses.memory);
  }

  /** A frame that was held back arrives now, if there is a connection. */
  deliver(from: ReplicaId, to: ReplicaId, frame: Uint8Array): void {
    this.findReceiver(from, to)?.receive(from, frame);
  }

  /** The most bytes that this replica has queued for any one peer. */
  queuedBytesMax(id: ReplicaId): number {
    let most = 0;
    for (const { endpoints } of this.transports.values()) {
      for (const endpoint of endpoints.values()) {
        if (endpoint.local.id !== id) continue;
        for (const peer of endpoint.knownPeers)
          most = Math.max(most, endpoint.queuedBytes(peer.id));
      }
    }
    return most;
  }

  /** The connection of these two breaks, with what is on its way in it; `settle` makes another. */
  disconnect(a: ReplicaId, b: ReplicaId): void {
    for (const endpoint of this.endpoints()) {
      const peer = endpoint.local.id === a ? endpoint.links.get(b) : undefined;
      if (peer !== undefined) endpoint.unlink(peer);
    }
  }

  /** Replica `to`, if it has a connection with replica `from` now. */
  findReceiver(from: ReplicaId, to: ReplicaId): MemoryEndpoint | undefined {
    for (const { endpoints } of this.transports.values()) {
      for (const endpoint of endpoints.values()) {
        if (endpoint.local.id === to && endpoint.links.has(from)) return endpoint;
      }
    }
    return undefined;
  }

  /** Every group that any transport serves. */
  *endpoints(): Iterable<MemoryEndpoint> {
    for (const transport of this.transports.values()) yield* transport.endpoints.values();
  }

  #connect(a: MemoryEndpoint, id: ReplicaId, address: string | undefined): void {
    const b = this.transports.get(address ?? '')?.endpoints.get(a.local.group);
    if (b === undefined || b === a || b.local.id !== id || a.local.id === id) return;
    // Whoever was told of the last connection may have closed this very one.
    if (a.isClosed) return;
    if (a.links.has(id) || b.links.has(a.local.id)) return;
    if (this.isReachable(a.local.id, id)) a.link(b);
  }
}

/** A transport on a network in memory, at `address`. */
export function memoryTransport(
  network: MemoryNetwork,
  address: string,
): Port<Transport, ProcessContext> {
  return {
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

  open(local: LocalIdentity, on: TransportEvents): Endpoint {
    if (this.endpoints.has(local.group)) {
      throw new InvalidOptionError('group', `${local.group} is open already`);
    }
    const endpoint = new MemoryEndpoint(this, local, on);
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

export class MemoryEndpoint implements Endpoint {
  readonly local: LocalIdentity;
  readonly links = new Map<ReplicaId, MemoryEndpoint>();
  /** Which connection with a peer it is: another one carries no frames of this one. */
  readonly #connections = new Map<ReplicaId, number>();
  knownPeers: readonly PeerAddress[] = [];
  readonly #transport: MemoryTransport;
  readonly #on: TransportEvents;
  readonly #queues = new Map<ReplicaId, Record<Lane, number>>();
  readonly #refused = new Set<ReplicaId>();
  #closed = false;

  constructor(transport: MemoryTransport, local: LocalIdentity, on: TransportEvents) {
    this.#transport = transport;
    this.local = local;
    this.#on = on;
  }

  setPeers(peers: readonly PeerAddress[]): void {
    this.knownPeers = peers;
    this.#transport.network.updateConnections();
  }

  send(to: ReplicaId, lane: Lane, parts: readonly Uint8Array[]): boolean {
    const { network, limits, clock } = this.#transport;
    const peer = this.links.get(to);
    let bytes = 0;
    for (const part of parts) bytes += part.length;
    const queue = this.#queueTo(to);
    const full = queue[lane] + bytes > limits.sendQueueBytesMax;
    if (peer === undefined || full || bytes > limits.frameBytesMax) {
      this.#refused.add(to);
      if (peer !== undefined && queue[lane] === 0)
        network.schedule(0, clock, () => this.#sent(to, lane, 0));
      return false;
    }
    const frame = concatBytes(parts, bytes);
    queue[lane] += bytes;
    const connection = this.#connections.get(to);
    const delays = network.deliveryDelays(this.local.id, to, lane, frame);
    // The way to its end takes the queue's room until the first copy has arrived, or is lost.
    for (let i = 0; i < delays.length; i += 1) {
      network.schedule(delays[i] as number, clock, () => {
        if (i === 0) this.#sent(to, lane, bytes);
        const stands = this.links.get(to) === peer && this.#connections.get(to) === connection;
        if (!stands && !network.deliverAfterReconnect) return;
        const receiver = stands ? peer : network.findReceiver(this.local.id, to);
        if (receiver !== undefined)
          receiver.#receive(this, delays.length > 1 ? frame.slice() : frame);
      });
    }
    if (delays.length === 0) network.schedule(0, clock, () => this.#sent(to, lane, bytes));
    return true;
  }

  queuedBytes(to: ReplicaId): number {
    const { votes, bulk } = this.#queueTo(to);
    return votes + bulk;
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    // First: whoever is told may do what connects the others anew.
    this.#transport.endpoints.delete(this.local.group);
    for (const peer of this.links.values()) this.unlink(peer);
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  link(peer: MemoryEndpoint): void {
    const { id } = peer.local;
    this.#connections.set(id, (this.#connections.get(id) ?? 0) + 1);
    peer.#connections.set(this.local.id, (peer.#connections.get(this.local.id) ?? 0) + 1);
    this.links.set(id, peer);
    peer.links.set(this.local.id, this);
    this.#announce(peer, true);
    // Whoever is told may send at once, and the connection break with that frame.
    if (this.links.get(id) === peer) peer.#announce(this, true);
  }

  unlink(peer: MemoryEndpoint): void {
    if (this.links.get(peer.local.id) !== peer) return;
    this.links.delete(peer.local.id);
    peer.links.delete(this.local.id);
    this.#announce(peer, false);
    peer.#announce(this, false);
  }

  receive(from: ReplicaId, frame: Uint8Array): void {
    const sender = this.links.get(from);
    if (sender !== undefined) this.#receive(sender, frame.slice());
  }

  #announce({ local }: MemoryEndpoint, up: boolean): void {
    if (this.#closed) return;
    const { id, store, instance } = local;
    this.#on.peer({ id, store, instance }, up);
    if (up && this.#refused.delete(id)) this.#on.drain(id);
  }

  #receive(from: MemoryEndpoint, frame: Uint8Array): void {
    const { id, store } = from.local;
    if (this.#closed) return;
    try {
      this.#on.frame({ id, store }, frame);
    } catch {
      this.unlink(from);
    }
  }

  /** Bytes in each lane that wait for their way to that peer. */
  #queueTo(to: ReplicaId): Record<Lane, number> {
    const known = this.#queues.get(to);
    if (known !== undefined) return known;
    const queue = { votes: 0, bulk: 0 };
    this.#queues.set(to, queue);
    return queue;
  }

  #sent(to: ReplicaId, lane: Lane, bytes: number): void {
    const queue = this.#queueTo(to);
    queue[lane] = Math.max(0, queue[lane] - bytes);
    if (!this.#closed && this.links.has(to) && this.#refused.delete(to)) this.#on.drain(to);
  }
}
