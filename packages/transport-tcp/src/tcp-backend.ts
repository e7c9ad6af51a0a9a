/** Dials and accepts TCP sockets, both between replicas and between clients and replicas. */
import net, { type Server, type Socket } from 'node:net';
import { InvalidOptionError } from '@rsl/core';
import { listenError } from '@rsl/core/protocol';
import {
  Connection,
  type ConnectionContext,
  type ConnectionOwner,
  type ConnectionProtocol,
  formatAddress,
  type HandshakeHandler,
  type HostPort,
  type HandshakeContext,
  type PeerListener,
  type Handshake,
  type TransportContext,
  PendingHandshakes,
  type TransportBackend,
} from '@rsl/peering';
import { type ClientAccess, screenAccount } from './accounts/screening.ts';
import { bindOptionsOf } from './address.ts';
import { createClientRefusal } from './client-handshake.ts';
import { descriptorBudget } from './descriptor-budget.ts';
import { DialedSocket, type DialTarget, keepAliveDelayMs } from './dialed-socket.ts';
import { type Inbound, ProtocolDetector, type Refusal, type Router } from './protocol-detector.ts';
import { readBytes } from './read-bytes.ts';
import type { Security } from './security-options.ts';
import { TlsHandshakes } from './tls/handshakes.ts';
import { screenPlaintextPort, screenTlsPort } from './tls/screening.ts';

const socketOptions = { noDelay: true, keepAlive: true, keepAliveInitialDelay: keepAliveDelayMs };

/** Handles the clients that connect to a transport's port. */
export interface ClientRoute {
  /** The most clients that can be connected at once. */
  readonly clientsMax: number;
  /** The group whose clients are served, or '' if there is none at the moment or many. */
  readonly group: string;
  readonly access: ClientAccess;
  onListening(address: string): void;
  /** Takes over a client's connection, or returns a refusal. */
  accept(inbound: Inbound): Refusal | undefined;
  tick(): void;
  /** Closes the route. `connectionsClosed` resolves once the port has no connections left. */
  close(connectionsClosed: Promise<void>): Promise<void>;
}

/** Creates the TCP backend of a transport. Without `createClientRoute`, it refuses clients. */
export function createTcpBackend(
  security: Security,
  createClientRoute?: (context: HandshakeContext) => ClientRoute,
): TransportBackend {
  return {
    name: 'tcp',
    createListener: (context, handler) =>
      createPeerListener(context, handler, security, createClientRoute?.(context)),
    // Many groups share a connection, so the peer's certificate may be for any group. Its group and
    // member ID are checked when each group starts using the connection.
    dial: (address, ...rest) => dial({ address, security, group: undefined }, ...rest),
    checkGroup(group, id) {
      const problem = security.tls?.findOwnIdentityProblem(group, id);
      const advice = "use this member's certificate, with any intermediate CAs, and list its CA";
      if (problem !== undefined) throw new InvalidOptionError('tls.cert', `${problem}; ${advice}`);
    },
  };
}

function createPeerListener(
  context: TransportContext,
  handler: HandshakeHandler<Handshake>,
  security: Security,
  clients: ClientRoute | undefined,
): PeerListener {
  const pending = new PendingHandshakes(context, handler, context.settings.handshakesMax);
  // A connection is unidentified until its first bytes show whether it is from a peer or a client.
  // Leave room for `handshakesMax` peer connections even if all clients connect at once.
  const unidentifiedMax = context.settings.handshakesMax + (clients?.clientsMax ?? 0);
  const port = {
    security,
    clientGroup: () => clients?.group ?? '',
    clientAccess: () => clients?.access,
  };
  const listener = new SocketListener(context, unidentifiedMax, port, (protocol, inbound) => {
    if (protocol === 'client')
      return clients ? clients.accept(inbound) : createClientRefusal('peer-port');
    const connection = startHandshake(pending, inbound);
    // Once a group accepts the peer, keep its socket open even if file descriptors run short.
    descriptorBudget.protect(inbound.stream, () => connection.isAdmitted);
    return undefined;
  });
  return {
    async listen(address) {
      const bound = await listener.listen(address);
      clients?.onListening(formatAddress(bound));
      return bound;
    },
    tick() {
      listener.tick();
      pending.tick();
      clients?.tick();
    },
    close() {
      pending.close();
      const connectionsClosed = listener.close();
      return clients?.close(connectionsClosed) ?? connectionsClosed;
    },
  };
}

/** Older versions of Node have no such flag, and do not restrict the network. */
const isNetworkForbidden = (): boolean =>
  process.permission?.has('net') === false &&
  process.allowedNodeEnvironmentFlags.has('--allow-net');

/** Starts reading the handshake of an inbound connection. */
export function startHandshake<Hello>(
  pending: PendingHandshakes<Hello>,
  { stream, remote, waitedMs }: Inbound,
  readOptions?: { readonly bytesMax: number; onRead(): void },
): Connection<Hello> {
  const connection = pending.accept(stream, remote, waitedMs);
  const onBytes = (bytes: Uint8Array): void => {
    connection.receive(bytes);
    readOptions?.onRead();
  };
  readBytes(stream, onBytes, readOptions?.bytesMax);
  return connection;
}

/**
 * Opens an outbound connection. Resolves the host name on every call, so that a replica can move to
 * another machine.
 */
export function dial<Hello>(
  target: DialTarget,
  protocol: ConnectionProtocol<Hello>,
  context: ConnectionContext,
  owner: ConnectionOwner<Hello>,
  onConnect: (connection: Connection<Hello>) => void,
): Connection<Hello> {
  const socket = new DialedSocket(target, (bytes) => connection.receive(bytes));
  const remote = formatAddress(target.address);
  const connection: Connection<Hello> = new Connection(socket, remote, protocol, context, owner);
  socket.once('connect', () => onConnect(connection));
  return connection;
}

const describeDescriptorShortage = (): string =>
  `the process is near its limit of ${descriptorBudget.limit} open files; raise it (ulimit -n)`;

const refuseForDescriptors = (): Refusal => ({
  ...createClientRefusal('too-many-connections'),
  reason: 'too-many-open-files',
  detail: describeDescriptorShortage(),
});

/** How a port treats TLS and other accounts. */
export interface PortSecurity {
  readonly security: Security;
  /** Returns the group whose clients the port serves, or '' if it serves none or many. */
  clientGroup(): string;
  /** Returns undefined if the port is only for peers. */
  clientAccess(): ClientAccess | undefined;
}

/**
 * Listens on a port, and routes each connection by its first bytes. Closing the listener also
 * closes `port.security`.
 */
export class SocketListener {
  readonly #server: Server;
  readonly #context: HandshakeContext;
  readonly #detector: ProtocolDetector;
  readonly #security: Security;
  readonly #tlsHandshakes: TlsHandshakes | undefined;
  readonly #backlog: number;

  constructor(
    context: HandshakeContext,
    unidentifiedMax: number,
    port: PortSecurity,
    route: Router,
  ) {
    const { counters, settings, time } = context;
    const { tls } = port.security;
    this.#context = context;
    this.#security = port.security;
    // After a failover, all clients connect at once. One that finds the kernel's queue full tries
    // again only after a second. 511 is Node's default.
    this.#backlog = Math.max(511, unidentifiedMax);
    // Refuse clients when the process is close to its limit of open files.
    const routeOrRefuse: Router = (protocol, inbound) =>
      protocol === 'client' && descriptorBudget.isInReserve(inbound.stream)
        ? refuseForDescriptors()
        : route(protocol, inbound);
    const screenTls: Router = (protocol, inbound) => {
      if (tls === undefined)
        return screenPlaintextPort(protocol, inbound) ?? routeOrRefuse(protocol, inbound);
      const group = port.clientGroup();
      const { security: session } = inbound.stream;
      const isEncrypted = session?.isEncrypted ?? true;
      const client = { group, identity: session?.clientIdentityIn(group), isEncrypted };
      return (
        screenTlsPort(tls, protocol, inbound, group) ??
        routeOrRefuse(protocol, { ...inbound, client })
      );
    };
    this.#detector = new ProtocolDetector(context, unidentifiedMax, screenTls, (...inbound) =>
      screenAccount(port.security, port.clientAccess(), ...inbound),
    );
    this.#tlsHandshakes =
      tls &&
      new TlsHandshakes(tls, {
        handshakesMax: unidentifiedMax,
        handshakeTimeoutMs: settings.handshakeTimeoutMs,
        time,
        count: (event) => counters.increment(event),
      });
    this.#server = net.createServer({ ...socketOptions }, (socket) => this.#onSocket(socket));
  }

  listen({ host, port }: HostPort): Promise<HostPort> {
    return new Promise((resolve, reject) => {
      const onError = (error: Error): void =>
        reject(listenError(formatAddress({ host, port }), error));
      // Node would throw this error in a later tick, where it cannot be caught.
      if (isNetworkForbidden())
        return onError(new Error("Node's permission model forbids it; add --allow-net"));
      this.#server.once('error', onError);
      // Without `exclusive`, `node:cluster` would share the port among its workers, and would close
      // it when this worker disconnects.
      const options = { ...bindOptionsOf(host), port, backlog: this.#backlog, exclusive: true };
      this.#server.listen(options, () => {
        this.#server.off('error', onError);
        this.#server.on('error', (error) => this.#onAcceptError(error));
        const bound = this.#server.address();
        resolve({ host, port: typeof bound === 'object' && bound !== null ? bound.port : port });
      });
    });
  }

  tick(): void {
    this.#security.tls?.tick();
    this.#tlsHandshakes?.tick();
    this.#detector.tick();
    if (!descriptorBudget.isExhausted) return;
    const message = `cannot accept connections: ${describeDescriptorShortage()}`;
    this.#context.log.writeLimited('warn', 'too-many-open-files', {}, message);
  }

  /** Stops listening. Resolves once all connections have closed, even those passed to `route`. */
  close(): Promise<void> {
    this.#tlsHandshakes?.close();
    this.#security.close();
    this.#detector.close();
    return new Promise((resolve) => {
      this.#server.close(() => resolve());
    });
  }

  #onSocket(socket: Socket): void {
    const { remoteAddress: host = 'unknown', remotePort: port = 0 } = socket;
    const remote = formatAddress({ host, port });
    descriptorBudget.track(socket, () => this.#onEvicted(remote));
    if (this.#tlsHandshakes === undefined) return this.#detector.add(socket, remote);
    this.#tlsHandshakes.add(socket, remote, (stream, waitedMs) =>
      this.#detector.add(stream, remote, waitedMs),
    );
  }

  #onEvicted(remote: string): void {
    const { counters, untrustedPeerLog } = this.#context;
    counters.increment('evicted.too-many-open-files');
    const message = `closed a connection that was not admitted: ${describeDescriptorShortage()}`;
    untrustedPeerLog.writeLimited('warn', 'evicted too-many-open-files', { remote }, message);
  }

  #onAcceptError(error: Error): void {
    const { counters, log } = this.#context;
    counters.increment('acceptsFailed');
    log.writeLimited('warn', 'accept', { error: error.message }, 'failed to accept a connection');
  }
}
