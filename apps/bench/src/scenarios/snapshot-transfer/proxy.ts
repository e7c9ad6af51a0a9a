/** A TCP proxy that counts the bytes it forwards and can reset its connections. */
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';

export class CountingProxy {
  readonly address: string;
  readonly #sockets = new Set<Socket>();
  /** The bytes forwarded in each direction. */
  bytes = { toTarget: 0, fromTarget: 0 };

  private constructor(server: Server, target: string) {
    const address = server.address();
    this.address = `127.0.0.1:${typeof address === 'object' ? address?.port : 0}`;
    server.on('connection', (socket) => this.#connectUpstream(socket, target));
  }

  static async open(target: string): Promise<CountingProxy> {
    const server = createServer({ noDelay: true }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    return new CountingProxy(server, target);
  }

  /** Resets all open connections. The proxy continues to accept new connections. */
  resetConnections(): void {
    for (const socket of this.#sockets) socket.resetAndDestroy();
  }

  #connectUpstream(client: Socket, target: string): void {
    const [host = '', port] = target.split(':');
    const upstream = connect({ host, port: Number(port), noDelay: true });
    this.#forward(client, upstream, (bytes) => (this.bytes.toTarget += bytes));
    this.#forward(upstream, client, (bytes) => (this.bytes.fromTarget += bytes));
  }

  #forward(from: Socket, to: Socket, countBytes: (bytes: number) => void): void {
    this.#sockets.add(from);
    from.on('error', () => {});
    from.on('close', () => {
      this.#sockets.delete(from);
      to.destroy();
    });
    from.on('data', ({ length }) => countBytes(length));
    from.pipe(to);
  }
}
