/** Accepts TCP connections from clients on behalf of a replica. */
import {
  type ClientConnection,
  type ClientConnectionEvents,
  type ClientListener,
  type ClientTransportLimits,
  frameError,
  type OpenContext,
} from '@rsl/core/protocol';
import { InvalidOptionError } from '@rsl/core';
import {
  chooseConnectionToEvict,
  type Connection,
  formatAddress,
  type HandshakeHandler,
  type HandshakeContext,
  type HostPort,
  createClientConnectionContext,
  PendingHandshakes,
} from '@rsl/peering';
import type { ClientAccess } from './accounts/screening.ts';
import { type ClientConnectionOwner, TcpClientConnection } from './tcp-client-connection.ts';
import {
  type ClientHello,
  ClientHelloReader,
  type ClientRefusalReason,
  encodeClientHello,
  createClientRefusal,
} from './client-handshake.ts';
import type { ResolvedListenerSettings, ListenerSettings } from './client-options.ts';
import { descriptorBudget } from './descriptor-budget.ts';
import type { Inbound } from './protocol-detector.ts';
import { createPeerRefusal } from './refuse-peer.ts';
import type { Security } from './security-options.ts';
import { SocketListener, startHandshake } from './tcp-backend.ts';

type AcceptHandler = (connection: ClientConnection) => ClientConnectionEvents;

/** The port on which clients connect. It may be shared with replica traffic. */
export interface ClientPort {
  readonly address: string;
  onServing(): void;
  /** Reports how many connections have not logged in, including evicted ones not yet closed. */
  setUnauthenticatedCount?(count: number): void;
  tick(): void;
  /** Stops accepting clients. `connectionsClosed` resolves once no connections are left. */
  close(connectionsClosed: Promise<void>): Promise<void>;
}

/** Opens a port for clients only. Rejects with RSL_LISTEN_FAILED. */
export async function openClientPort(
  clients: TcpClientListener,
  address: HostPort,
  security: Security,
): Promise<ClientPort> {
  const { connectionsMax, context, group } = clients;
  const portSecurity = { security, clientGroup: () => group, clientAccess: () => clients.access };
  const port = new SocketListener(context, connectionsMax, portSecurity, (protocol, inbound) => {
    if (protocol === 'peer') return createPeerRefusal('client-port');
    const reason = clients.accept(inbound);
    return reason === undefined ? undefined : createClientRefusal(reason);
  });
  return {
    address: formatAddress(await port.listen(address)),
    onServing: () => {},
    tick: () => port.tick(),
    close: async (connectionsClosed) => {
      await Promise.all([port.close(), connectionsClosed]);
    },
  };
}

export class TcpClientListener
  implements ClientListener, HandshakeHandler<ClientHello>, ClientConnectionOwner
{
  readonly context: HandshakeContext;
  readonly limits: ClientTransportLimits;
  readonly connectionsMax: number;
  readonly group: string;
  access: ClientAccess = 'not-serving';
  readonly #inbounds = new WeakMap<Connection<ClientHello>, Inbound>();
  readonly #handshakes: PendingHandshakes<ClientHello>;
  readonly #clients = new Set<TcpClientConnection>();
  /** The connections that have not logged in, oldest first, until they are closed or evicted. */
  readonly #unauthenticated = new Set<Connection<ClientHello>>();
  /** The connections that have sent a login request. */
  readonly #loginAttempts = new WeakSet<Connection<ClientHello>>();
  /** The connections that were evicted to make room, but whose sockets have not closed yet. */
  readonly #evicted = new Set<Connection<ClientHello>>();
  readonly #stopTicking: () => void;
  #port: ClientPort | undefined;
  #accept: AcceptHandler | undefined;
  #closing: Promise<void> | undefined;

  private constructor(settings: ResolvedListenerSettings, { clock, group, logger }: OpenContext) {
    this.group = group;
    this.limits = settings;
    this.context = createClientConnectionContext(settings, clock, logger);
    this.connectionsMax = settings.connectionsMax;
    this.#handshakes = new PendingHandshakes(this.context, this);
    this.#stopTicking = clock.everyMs(this.context.time.tickMs, () => this.#tick());
  }

  /** Opens a listener. Rejects with RSL_INVALID_OPTION or RSL_LISTEN_FAILED. */
  static async open(
    settings: ListenerSettings,
    context: OpenContext,
    openPort: (listener: TcpClientListener) => ClientPort | Promise<ClientPort>,
  ): Promise<TcpClientListener> {
    const listener = new TcpClientListener(settings.withLimits(context.limits), context);
    try {
      listener.#port = await openPort(listener);
      return listener;
    } catch (error) {
      listener.#stopTicking();
      throw error;
    }
  }

  get address(): string {
    return this.#port?.address ?? '';
  }

  serve(accept: AcceptHandler, { requiresLogin = false } = {}): void {
    if (this.#accept !== undefined) throw new InvalidOptionError('accept', 'already serving');
    this.#accept = accept;
    this.access = requiresLogin ? 'with-login' : 'without-login';
    if (this.#closing === undefined) this.#port?.onServing();
  }

  /** Takes over a connection, or leaves it untouched and returns the reason to refuse it. */
  accept(inbound: Inbound): ClientRefusalReason | undefined {
    const { group = this.group } = inbound.client ?? {};
    // Refuse a client whose certificate was not checked for our group.
    const reason = group === this.group ? this.#makeRoom() : 'not-serving';
    if (reason !== undefined) return reason;
    const connection = startHandshake(this.#handshakes, inbound, {
      // Keep reads small, because a client can exceed its limits by one read before it is paused.
      bytesMax: 64 * 1024,
      onRead() {
        if (connection.owner instanceof TcpClientConnection) connection.owner.onReceived();
      },
    });
    // Once the client has logged in, protect its socket from eviction when descriptors run short.
    descriptorBudget.protect(inbound.stream, () => !this.#unauthenticated.has(connection));
    this.#inbounds.set(connection, inbound);
    return undefined;
  }

  /** Evicts a connection if the listener is full. Returns any reason to refuse a new client. */
  #makeRoom(): ClientRefusalReason | undefined {
    if (this.#accept === undefined || this.#closing !== undefined) return 'not-serving';
    const isFull = this.context.sockets.size - this.#evicted.size >= this.connectionsMax;
    return isFull && !this.#evictOne() ? 'too-many-connections' : undefined;
  }

  /** Closes a connection that has not logged in. Returns false if there is none. */
  #evictOne(): boolean {
    const connection = chooseConnectionToEvict(this.#unauthenticated, {
      isLoggingIn: (candidate) => this.#loginAttempts.has(candidate),
    });
    if (connection === undefined) return false;
    this.#unauthenticated.delete(connection);
    this.#evicted.add(connection);
    connection.evict('too-many-connections');
    return true;
  }

  counters(): Readonly<Record<string, number>> {
    return this.context.counters.read();
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    for (const client of this.#clients) client.close();
    this.#handshakes.close();
    await this.#port?.close(this.context.sockets.waitUntilEmpty());
    this.#stopTicking();
  }

  // The methods below implement `HandshakeHandler`.

  createReader(): ClientHelloReader {
    return new ClientHelloReader();
  }

  onHandshake(connection: Connection<ClientHello>, hello: ClientHello): void {
    if (hello.refusal !== undefined) throw frameError('expected a hello, got a refusal');
    // The reply carries this replica's version, so that the client can name both.
    if (hello.otherVersion !== undefined)
      return connection.closeGracefully(encodeClientHello(this.limits));
    const client = new TcpClientConnection(connection.remote, this, this.#inbounds.get(connection));
    this.#clients.add(client);
    connection.sendHandshake(encodeClientHello(this.limits));
    client.markOpen(connection, hello);
    const events = this.#accept?.(client);
    if (events !== undefined) client.setEventHandlers(events);
  }

  // The methods below implement `ClientConnectionOwner`.

  onClientConnected(): void {}

  onLoginStateChange(connection: Connection<ClientHello>, isAuthenticated: boolean): void {
    const forget = (): void => {
      this.#unauthenticated.delete(connection);
      this.#evicted.delete(connection);
      this.#port?.setUnauthenticatedCount?.(this.#unauthenticated.size + this.#evicted.size);
    };
    if (isAuthenticated) return forget();
    connection.onceClosed(forget);
    this.#unauthenticated.add(connection);
    this.#port?.setUnauthenticatedCount?.(this.#unauthenticated.size + this.#evicted.size);
  }

  onLoginAttempt(connection: Connection<ClientHello>): void {
    this.#loginAttempts.add(connection);
    const { stream } = this.#inbounds.get(connection) ?? {};
    if (stream !== undefined) descriptorBudget.markLoggingIn(stream);
  }

  onClientClosed(client: TcpClientConnection): void {
    this.#clients.delete(client);
  }

  #tick(): void {
    const { time, sockets } = this.context;
    time.tick();
    this.#port?.tick();
    this.#handshakes.tick();
    for (const client of this.#clients) client.tick();
    sockets.tick(time.nowMs);
  }
}
