/** A server that sends back what it receives, as the floor of a call over the network. */
import { once } from 'node:events';
import type { Server, Socket } from 'node:net';
import { Server as TlsServer } from 'node:tls';
import { findFreePorts } from '../free-ports.ts';

export const loopback = '127.0.0.1';

/** Returns the port. */
export async function listen(server: Server): Promise<number> {
  const [port = 0] = await findFreePorts(1);
  await once(server.listen(port, loopback), 'listening');
  return port;
}

/** Returns the port. Each reply waits for `beforeReply`. */
export function serveEcho(server: Server, beforeReply?: () => Promise<void>): Promise<number> {
  server.on(server instanceof TlsServer ? 'secureConnection' : 'connection', (socket: Socket) => {
    socket.setNoDelay().on('error', () => socket.destroy());
    socket.on(
      'data',
      (data) => void Promise.resolve(beforeReply?.()).then(() => socket.write(data)),
    );
  });
  return listen(server);
}

export async function ping(socket: Socket): Promise<void> {
  socket.write('x');
  await once(socket, 'data');
}
