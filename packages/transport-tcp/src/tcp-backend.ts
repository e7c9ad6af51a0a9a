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
  PendingHandshakes,
  type TransportBackend,
} from '@rsl/peering';

/** An outbound connection reuses one receive buffer, which halves the cost of a read. */
const receiveBufferBytes = 64 * 1024;
const socketOptions = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 10_000 };

export const tcpBackend: TransportBackend = {
  name: 'tcp',
  createListener: (context, handler) => new SocketListener(context, handler),
  dial,
};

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

export class SocketListener<Hello> implements PeerListener {
  readonly #server: Server;
  readonly #context: HandshakeContext;
  readonly #pending: PendingHandshakes<Hello>;

  constructor(context: HandshakeContext, handler: HandshakeHandler<Hello>) {
    this.#context = context;
    this.#pending = new PendingHandshakes(context, handler);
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
    this.#pending.tick();
  }

  close(): Promise<void> {
    this.#pending.close();
    return new Promise((resolve) => {
      this.#server.close(() => resolve());
    });
  }

  #onSocket(socket: Socket): void {
    const { remoteAddress: host = 'unknown', remotePort: port = 0 } = socket;
    const connection = this.#pending.admit(socket, formatAddress({ host, port }));
    if (connection === undefined) return;
    // Pass a plain Uint8Array: receivers copy frames with `slice`, but `Buffer.slice` never copies.
    socket.on('data', ({ buffer, byteOffset, length }: Buffer) =>
      connection.receive(new Uint8Array(buffer, byteOffset, length)),
    );
  }

  #onAcceptError(error: Error): void {
    const { counters, log } = this.#context;
    counters.increment('acceptsFailed');
    log.writeLimited('warn', 'accept', { error: error.message }, 'failed to accept a connection');
  }
}
