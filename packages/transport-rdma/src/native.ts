/** The interface of the native addon, implemented in native/binding.cc. */

/**
 * An endpoint on one RDMA device. A *lane* is one connection (queue pair). A *slot* is the buffer
 * for one message, not a Paxos slot.
 */
export interface NativeNetwork {
  /** The current batch of events, four numbers each: kind, lane and two arguments. */
  readonly events: Uint32Array;
  /**
   * The memory of all slots. A message's slot is reused after the event callback returns. To keep
   * the slot, the callback overwrites the kind in `events` with `eventKinds.retained`.
   */
  readonly slab: ArrayBuffer;
  readonly port: number;
  /** Starts connecting and returns the lane number. On failure, throws an Error with a `code`. */
  dial(host: string, port: number, privateData: Uint8Array): number;
  accept(lane: number, privateData: Uint8Array): void;
  /** Enables sending. The peer has `credits` receive buffers of `slotBytes` bytes each. */
  start(lane: number, credits: number, slotBytes: number): void;
  /** Returns how many bytes were accepted. If not all were, a `writable` event follows later. */
  send(lane: number, bytes: Uint8Array, offset: number): number;
  /** Ends our side of the stream, like `socket.end()`. */
  end(lane: number): void;
  /** Frees the slot of a retained message, given its offset in `slab`. */
  release(lane: number, offset: number): void;
  closeLane(lane: number): void;
  /** The handshake bytes (RDMA private data) that came with the peer's connect or accept. */
  privateData(lane: number): Buffer;
  /** The peer's address, as `host:port`. */
  remote(lane: number): string;
  /** Reads the device's asynchronous events. If it has failed, a `deviceLost` event follows. */
  checkDevice(): void;
  counts(): Readonly<Record<string, number>>;
  close(): void;
}

export interface NativeNetworkOptions {
  /** The directory of libibverbs and librdmacm, or empty to use the loader's search path. */
  readonly libraryFolder: string;
  /** The local address. It may be empty for `probe`, which then tries every local address. */
  readonly host: string;
  readonly port: number;
  readonly slotBytes: number;
  readonly credits: number;
  readonly lanesMax: number;
  /** The device retransmits after 4.096 µs · 2^`ackTimeout` without an ack. */
  readonly ackTimeout: number;
  readonly retries: number;
  readonly spinMicroseconds: number;
  readonly trafficClass: number | undefined;
}

/** One port of a device. `state` is an `ibv_port_state` value. */
export interface DevicePort {
  readonly name: string;
  readonly port: number;
  readonly linkLayer: 'ethernet' | 'infiniband';
  readonly state: number;
  readonly addresses: readonly string[];
}

export interface RdmaAddon {
  readonly Network: new (
    options: NativeNetworkOptions,
    onEvents: (count: number) => void,
  ) => NativeNetwork;
  /** Lists all ports. If a prerequisite is missing, throws an Error whose `code` names it. */
  readonly probe: (options: NativeNetworkOptions) => readonly DevicePort[];
}

/** Must match `EventKind` in native/endpoint.h. */
export const eventKinds = {
  connectRequest: 1,
  established: 2,
  message: 3,
  retained: 4,
  writable: 5,
  remoteEnded: 6,
  finished: 7,
  closed: 8,
  deviceLost: 9,
} as const;

/** Indexed by `CloseReason` in native/endpoint.h. */
export const closeReasons = [
  'unknown',
  'connection refused: no listener, or the peer has no free lane or locked memory',
  'host unreachable',
  'closed by the peer',
  'the connection is broken',
  'received a malformed message',
  'the device was removed',
  'the address has moved to another device',
  'the device or its completion queue has failed',
  'out of locked memory; raise the limit (ulimit -l, or LimitMEMLOCK= in systemd)',
] as const;
export const closeReasonPeerClosed = 3;
