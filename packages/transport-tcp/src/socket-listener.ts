import { createServer, type Server, type Socket } from 'node:net';
import { ListenError } from '@rsl/core';
import {
  formatAddress,
  type HandshakeHandler,
  type HostPort,
  type ListenerContext,
  PendingHandshakes,
  type PeerListener,
} from '@rsl/peering';
import { keepAliveInitialDelay } from './dial.ts';

/** Takes connections in, and lets each wait for its hello. */
export class SocketListener<Hello> implements PeerListener {
  readonly #server: Server;
  readonly #around: ListenerContext;
  readonly #lobby: PendingHandshakes<Hello>;

  constructor(around: ListenerContext, greeter: HandshakeHandler<Hello>) {
    this.#around = around;
    this.#lobby = new PendingHandshakes(around, greeter);
    this.#server = createServer(
      { noDelay: true, keepAlive: true, keepAliveInitialDelay },
      (socket) => this.#connected(socket),
    );
  }

  listen({ host, port }: HostPort): Promise<HostPort> {
    return new Promise((resolve, reject) => {
      const failed = (error: Error): void =>
        reject(new ListenError(formatAddress({ host, port }), error));
      this.#server.once('error', failed);
      this.#server.listen({ host, port }, () => {
        this.#server.off('error', failed);
        this.#server.on('error', (error) => this.#couldNotAccept(error));
        const bound = this.#server.address();
        resolve({ host, port: typeof bound === 'object' && bound !== null ? bound.port : port });
      });
    });
  }

  tick(): void {
    this.#lobby.tick();
  }

  close(): Promise<void> {
    this.#lobby.close();
    return new Promise((resolve) => {
      this.#server.close(() => resolve());
    });
  }

  #connected(socket: Socket): void {
    const { remoteAddress: host = 'unknown', remotePort: port = 0 } = socket;
    const connection = this.#lobby.admit(socket, formatAddress({ host, port }));
    if (connection === undefined) return;
    // As plain bytes: `slice` of a Buffer does not copy, and a frame that is kept must be copied.
    socket.on('data', ({ buffer, byteOffset, length }: Buffer) =>
      connection.receive(new Uint8Array(buffer, byteOffset, length)),
    );
  }

  #couldNotAccept(error: Error): void {
    this.#around.counters.increment('acceptsFailed');
    this.#around.log.rateLimited('warn', 'accept', { error: error.message }, 'could not accept');
  }
}
