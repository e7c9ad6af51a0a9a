/** Dials and accepts TCP sockets, both between replicas and between clients and replicas. */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { ListenError } from '@rsl/core';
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
import { refuseClient } from './client-handshake.ts';
import { type Inbound, ProtocolDetector, type Refusal, type Router } from './protocol-detector.ts';

/** An outbound connection reuses one receive buffer, which halves the cost of a read. */
const receiveBufferBytes = 64 * 1024;
const socketOptions = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 10_000 };

/** Takes the clients that connect to a transport's port. */
export interface ClientRoute {
  /** The most clients that can be connected at once. */
  readonly clientsMax: number;
  onListening(address: string): void;
  admit(inbound: Inbound): Refusal | undefined;
  tick(): void;
  /** `connectionsClosed` resolves once the port has no connections left. */
  close(connectionsClosed: Promise<void>): Promise<void>;
}

/** Without `createClientRoute`, the port refuses clients. */
export function createTcpBackend(
  createClientRoute?: (context: HandshakeContext) => ClientRoute,
): TransportBackend {
  return {
    name: 'tcp',
    createListener: (context, handler) =>
      createPeerListener(context, handler, createClientRoute?.(context)),
    dial,
  };
}

function createPeerListener(
  context: TransportContext,
  handler: HandshakeHandler<Handshake>,
  clients: ClientRoute | undefined,
): PeerListener {
  const pending = new PendingHandshakes(context, handler, context.settings.handshakesMax);
  // Even if all clients connect at once, `handshakesMax` places remain for peers.
  const unidentifiedMax = context.settings.handshakesMax + (clients?.clientsMax ?? 0);
  const listener = new SocketListener(context, unidentifiedMax, (protocol, inbound) => {
    if (protocol === 'client') return clients ? clients.admit(inbound) : refuseClient('peer-port');
    startHandshake(pending, inbound);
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

/** Starts reading the handshake of an inbound connection. */
export function startHandshake<Hello>(
  pending: PendingHandshakes<Hello>,
  { stream, remote, waitedMs }: Inbound,
): void {
  const connection = pending.admit(stream, remote, waitedMs);
  // Pass a plain Uint8Array: receivers copy frames with `slice`, but `Buffer.slice` never copies.
  stream.on('data', ({ buffer, byteOffset, length }: Buffer) =>
    connection.receive(new Uint8Array(buffer, byteOffset, length)),
  );
  stream.resume();
}

/** Resolves the host name on every call, so that a replica can move to another machine. */
export function dial<Hello>(
  address: HostPort,
  protocol: ConnectionProtocol<Hello>,
  context: ConnectionContext,
  owner: ConnectionOwner<Hello>,
  onConnect: (connection: Connection<Hello>) => void,
): Connection<Hello> {
  const socket = connect({
    host: address.host,
    port: address.port,
    ...socketOptions,
    onread: {
      buffer: new Uint8Array(receiveBufferBytes),
      callback(length, buffer) {
        connection.receive(length === buffer.length ? buffer : buffer.subarray(0, length));
        return true;
      },
    },
  });
  const connection = new Connection(socket, formatAddress(address), protocol, context, owner);
  socket.once('connect', () => onConnect(connection));
  return connection;
}

/** Listens on a port, and routes each connection by its first bytes. */
export class SocketListener {
  readonly #server: Server;
  readonly #context: HandshakeContext;
  readonly #detector: ProtocolDetector;

  constructor(context: HandshakeContext, unidentifiedMax: number, route: Router) {
    this.#context = context;
    this.#detector = new ProtocolDetector(context, unidentifiedMax, route);
    this.#server = createServer({ ...socketOptions }, (socket) => this.#onSocket(socket));
  }

  listen({ host, port }: HostPort): Promise<HostPort> {
    return new Promise((resolve, reject) => {
      const onError = (error: Error): void =>
        reject(new ListenError(formatAddress({ host, port }), error));
      this.#server.once('error', onError);
      this.#server.listen({ host, port }, () => {
        this.#server.off('error', onError);
        this.#server.on('error', (error) => this.#onAcceptError(error));
        const bound = this.#server.address();
        resolve({ host, port: typeof bound === 'object' && bound !== null ? bound.port : port });
      });
    });
  }

  tick(): void {
    this.#detector.tick();
  }

  /** Resolves once the connections that were routed have closed too. */
  close(): Promise<void> {
    this.#detector.close();
    return new Promise((resolve) => {
      this.#server.close(() => resolve());
    });
  }

  #onSocket(socket: Socket): void {
    const { remoteAddress: host = 'unknown', remotePort: port = 0 } = socket;
    this.#detector.add(socket, formatAddress({ host, port }));
  }

  #onAcceptError(error: Error): void {
    const { counters, log } = this.#context;
    counters.increment('acceptsFailed');
    log.writeLimited('warn', 'accept', { error: error.message }, 'failed to accept a connection');
  }
}
