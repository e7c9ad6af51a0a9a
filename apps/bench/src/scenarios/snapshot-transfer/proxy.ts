/** A TCP proxy that counts the bytes it forwards and can reset its connections. */
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';

export class CountingProxy {
  readonly address: string;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  /** `upstream` is from the dialer to the target, and `downstream` is the reverse. */
  bytes = { upstream: 0, downstream: 0 };

  private constructor(server: Server, to: string) {
    this.#server = server;
    const address = server.address();
    this.address = `127.0.0.1:${typeof address === 'object' ? address?.port : 0}`;
    server.on('connection', (socket) => this.#connectUpstream(socket, to));
  }

  static async open(to: string): Promise<CountingProxy> {
    const server = createServer({ noDelay: true }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    return new CountingProxy(server, to);
  }

  /** The proxy still accepts new connections afterwards. */
  resetConnections(): void {
    for (const socket of this.#sockets) socket.resetAndDestroy();
  }

  close(): void {
    this.#server.close();
    this.resetConnections();
  }

  #connectUpstream(client: Socket, to: string): void {
    const [host = '', port] = to.split(':');
    const upstream = connect({ host, port: Number(port), noDelay: true });
    this.#forward(client, upstream, (bytes) => (this.bytes.upstream += bytes));
    this.#forward(upstream, client, (bytes) => (this.bytes.downstream += bytes));
  }

  #forward(from: Socket, to: Socket, count: (bytes: number) => void): void {
    this.#sockets.add(from);
    from.on('error', () => {});
    from.on('close', () => {
      this.#sockets.delete(from);
      to.destroy();
    });
    from.on('data', ({ length }) => count(length));
    from.pipe(to);
  }
}
