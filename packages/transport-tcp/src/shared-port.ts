/**
 * Lets a transport and a client listener share one port. The transport listens, and passes client
 * connections to the client listener. If the two run on different threads, a `StreamRelay` carries
 * the bytes between the threads. The transport never waits for the client listener's thread.
 */
import { randomUUID } from 'node:crypto';
import { listenError } from '@rsl/core/protocol';
import { groupNameBytesMax, type HandshakeContext, lingerMs } from '@rsl/peering';
import type { ClientAccess } from './accounts/screening.ts';
import { type ClientRefusalReason, createClientRefusal } from './client-handshake.ts';
import { descriptorBudget } from './descriptor-budget.ts';
import type { Inbound, Refusal } from './protocol-detector.ts';
import { StreamRelay } from './stream-relay.ts';
import type { ClientRoute } from './tcp-backend.ts';
import type { ClientPort, TcpClientListener } from './tcp-client-listener.ts';

/** The data from which any thread can construct the `SharedPort`. It is structured-cloneable. */
export interface SharedPortData {
  readonly name: string;
  readonly memory: SharedArrayBuffer;
  /** The client listener's `connectionsMax`. */
  readonly clientsMax: number;
}

/**
 * The index of each 32-bit word in the shared memory's header. After the header come two strings:
 * the listen address and the group name.
 */
const word = {
  /** The ID of the open client listener, or 0 if there is none. */
  listenerId: 0,
  /** 1 while the client listener accepts clients. */
  isServing: 1,
  /** The last ID that was assigned to a listener or a relayed connection. */
  lastId: 2,
  /** The length of the bound address, or 0 while no transport listens. */
  addressBytes: 3,
  /** The length of the name of the listener's group, or 0 while there is no listener. */
  groupBytes: 4,
  /** The number of clients that have not logged in. New clients may take their places. */
  unauthenticated: 5,
  /** 1 if the clients of the open listener must log in. */
  requiresLogin: 6,
} as const;
const headerBytes = 28;
/** Enough for any resolvable host name, plus a port. */
const addressBytesMax = 1_024;

export class SharedPort {
  readonly data: SharedPortData;
  /** The open client listener, if it runs on this thread. */
  localListener: TcpClientListener | undefined;
  readonly #words: Int32Array;
  readonly #address: Buffer;
  readonly #group: Buffer;

  constructor(data: SharedPortData) {
    this.data = data;
    this.#words = new Int32Array(data.memory, 0, headerBytes / 4);
    this.#address = Buffer.from(data.memory, headerBytes, addressBytesMax);
    this.#group = Buffer.from(data.memory, headerBytes + addressBytesMax);
  }

  static create(clientsMax: number): SharedPort {
    const memory = new SharedArrayBuffer(headerBytes + addressBytesMax + groupNameBytesMax);
    return new SharedPort({ name: `rsl-tcp-${randomUUID()}`, memory, clientsMax });
  }

  /** The address on which the transport listens, or '' if it does not. */
  get address(): string {
    return this.#address.toString('utf8', 0, Atomics.load(this.#words, word.addressBytes));
  }

  set address(address: string) {
    Atomics.store(this.#words, word.addressBytes, this.#address.write(address));
  }

  /** The group of the open client listener, or ''. */
  get group(): string {
    return this.#group.toString('utf8', 0, Atomics.load(this.#words, word.groupBytes));
  }

  get listenerId(): number {
    return Atomics.load(this.#words, word.listenerId);
  }

  get isServing(): boolean {
    return Atomics.load(this.#words, word.isServing) === 1;
  }

  get access(): ClientAccess {
    if (!this.isServing) return 'not-serving';
    return Atomics.load(this.#words, word.requiresLogin) === 1 ? 'with-login' : 'without-login';
  }

  get unauthenticatedCount(): number {
    return Atomics.load(this.#words, word.unauthenticated);
  }

  nextId(): number {
    return Atomics.add(this.#words, word.lastId, 1) + 1;
  }

  relayName(listenerId: number): string {
    return `${this.data.name}-${listenerId}`;
  }

  /** Directs clients to `listener`, or throws RSL_LISTEN_FAILED. */
  attach(listener: TcpClientListener, configuredAddress: string): ClientPort {
    const { address } = this;
    if (address === '') {
      const problem = "the endpoint's transport is not open; start the replica before serveClients";
      throw listenError(configuredAddress, new Error(problem));
    }
    if (this.localListener !== undefined) {
      throw listenError(address, new Error('the endpoint already has an open client listener'));
    }
    const listenerId = this.nextId();
    const relay = new StreamRelay(this.relayName(listenerId), (stream, remote, client) => {
      // The transport has already checked that the listener has room. A refusal here means that the
      // listener has closed or become full since that check.
      const refusal = listener.accept({ stream, remote, waitedMs: 0, client });
      if (refusal !== undefined) stream.destroy();
      else listener.context.counters.increment('accepts');
    });
    this.localListener = listener;
    Atomics.store(this.#words, word.groupBytes, this.#group.write(listener.group));
    Atomics.store(this.#words, word.listenerId, listenerId);
    return {
      address,
      onServing: () => {
        Atomics.store(this.#words, word.requiresLogin, Number(listener.access === 'with-login'));
        Atomics.store(this.#words, word.isServing, 1);
      },
      setUnauthenticatedCount: (count) =>
        void Atomics.store(this.#words, word.unauthenticated, count),
      tick: () => {},
      close: async (connectionsClosed) => {
        Atomics.store(this.#words, word.isServing, 0);
        await connectionsClosed;
        Atomics.store(this.#words, word.listenerId, 0);
        Atomics.store(this.#words, word.groupBytes, 0);
        this.localListener = undefined;
        relay.close();
      },
    };
  }
}

/** The transport's side of a shared port. */
export class SharedPortRoute implements ClientRoute {
  readonly #port: SharedPort;
  readonly #context: HandshakeContext;
  /** The connections handed to the client listener. They end when the transport closes. */
  readonly #streams = new Set<Inbound['stream']>();
  #relay: { readonly listenerId: number; readonly streams: StreamRelay } | undefined;

  constructor(port: SharedPort, context: HandshakeContext) {
    this.#port = port;
    this.#context = context;
  }

  get clientsMax(): number {
    return this.#port.data.clientsMax;
  }

  get group(): string {
    return this.#port.group;
  }

  get access(): ClientAccess {
    return this.#port.access;
  }

  onListening(address: string): void {
    this.#port.address = address;
  }

  accept(inbound: Inbound): Refusal | undefined {
    const listener = this.#port.localListener;
    listener?.context.counters.increment('accepts');
    const reason = listener === undefined ? this.#forward(inbound) : listener.accept(inbound);
    if (reason !== undefined) return createClientRefusal(reason);
    const { stream } = inbound;
    const { sockets } = this.#context;
    this.#streams.add(stream);
    sockets.add(stream);
    stream.once('close', () => {
      this.#streams.delete(stream);
      sockets.delete(stream);
    });
    return undefined;
  }

  /** Closes the relay of a client listener that has closed. */
  tick(): void {
    if (this.#relay?.listenerId === this.#port.listenerId) return;
    this.#relay?.streams.close();
    this.#relay = undefined;
  }

  /**
   * Closes the client connections after `lingerMs`. The delay lets the client listener, which is
   * closing at the same time, send its last replies.
   */
  async close(connectionsClosed: Promise<void>): Promise<void> {
    const { sockets, time } = this.#context;
    this.#port.address = '';
    for (const stream of this.#streams) sockets.destroyAt(stream, time.nowMs + lingerMs);
    await connectionsClosed;
    this.#relay?.streams.close();
  }

  #forward({ client, stream, remote }: Inbound): ClientRefusalReason | undefined {
    const port = this.#port;
    const { listenerId } = port;
    if (listenerId === 0 || !port.isServing) return 'not-serving';
    if (this.#relay?.listenerId !== listenerId) {
      this.#relay?.streams.close();
      this.#relay = { listenerId, streams: new StreamRelay(port.relayName(listenerId)) };
    }
    const { streams } = this.#relay;
    if (streams.size - port.unauthenticatedCount >= this.clientsMax) return 'too-many-connections';
    // When file descriptors run short, `descriptorBudget` closes sockets. Exempt this one.
    descriptorBudget.protect(stream);
    streams.forward(port.nextId(), stream, remote, client);
    return undefined;
  }
}
