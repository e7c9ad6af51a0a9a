/** A proxy that records the frames between a client and a node, in both directions. */
import { once } from 'node:events';
import net from 'node:net';

const helloBytes = 16;
const headerBytes = 8;
const frameType = 1;

function readFrames(socket: net.Socket, frames: Buffer[]): void {
  let [bytes, at] = [Buffer.alloc(0), helloBytes];
  socket.on('data', (chunk: Buffer) => {
    bytes = Buffer.concat([bytes, chunk]);
    while (at + headerBytes <= bytes.length) {
      const end = at + headerBytes + bytes.readUInt32LE(at);
      if (end > bytes.length) return;
      if (bytes[at + 4] === frameType) frames.push(bytes.subarray(at + headerBytes, end));
      at = end;
    }
  });
}

/** `connections` gets a list of frames for each connection. `port` is the node's, on loopback. */
export async function recordClients(port: number) {
  const connections: Buffer[][] = [];
  const server = net.createServer((client) => {
    const node = net.connect(port, '127.0.0.1');
    const frames: Buffer[] = [];
    connections.push(frames);
    for (const [from, to] of [
      [client, node],
      [node, client],
    ] as const) {
      readFrames(from, frames);
      from.on('error', () => to.destroy()).pipe(to);
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as net.AddressInfo).port}`;
  return { address, connections, close: (): void => void server.close() };
}
