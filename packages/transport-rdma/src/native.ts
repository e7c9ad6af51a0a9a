/** What the addon gives: an endpoint of queue pairs on one device. See native/binding.cc. */
export interface NativeNetwork {
  /** Four numbers for each event; `hear` is told how many there are. See `happenings`. */
  readonly events: Uint32Array;
  /** Where messages are while they are told of, or kept. */
  readonly slab: ArrayBuffer;
  readonly port: number;
  /** Gives the lane that is dialed. Throws an Error with a code. */
  dial(host: string, port: number, greeting: Uint8Array): number;
  accept(lane: number, answer: Uint8Array): void;
  /** What the other side takes; before that nothing is sent. */
  start(lane: number, credits: number, slotBytes: number): void;
  /** How many bytes from there on were taken; after fewer than all, `room` follows. */
  send(lane: number, bytes: Uint8Array, from: number): number;
  end(lane: number): void;
  release(lane: number, offset: number): void;
  closeLane(lane: number): void;
  /** What the other side said when it dialed or accepted. */
  greeting(lane: number): Buffer;
  /** The address of the other side, with its port. */
  remote(lane: number): string;
  counts(): Readonly<Record<string, number>>;
  close(): void;
}

export interface NativeNetworkOptions {
  /** Where libibverbs and librdmacm are; empty: where the loader looks. */
  readonly libraryFolder: string;
  /** Empty for `probe` if it is not to listen. */
  readonly host: string;
  readonly port: number;
  readonly slotBytes: number;
  readonly credits: number;
  readonly lanesMax: number;
  readonly ackTimeout: number;
  readonly retries: number;
  readonly spinMicroseconds: number;
}

/** One port of a device, as its library has it: `state` is one of ibv_port_state. */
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
    hear: (events: number) => void,
  ) => NativeNetwork;
  /** Every port. Throws an Error whose code says what such a network would lack. */
  readonly probe: (options: NativeNetworkOptions) => readonly DevicePort[];
}

/** The first number of an event; EventKind in native/endpoint.h. */
export const eventKinds = {
  connectRequest: 1,
  established: 2,
  message: 3,
  retained: 4,
  writable: 5,
  remoteEnded: 6,
  finished: 7,
  closed: 8,
  deviceRemoved: 9,
} as const;

/** Why a lane is closed; Why in native/endpoint.h. */
export const closeReasons = [
  'unknown',
  'refused: nobody listens there, or it has no room',
  'cannot be reached',
  'closed by the other side',
  'the connection is broken',
  'what came is no message',
  'the device was removed',
] as const;
export const closeReasonDisconnected = 3;
