/** Clients that try to use up a server's memory, descriptors or CPU time. */
import { connect, type Socket } from 'node:net';
import type { Redis } from 'ioredis';
import type { ServerProcess } from '../../cluster/servers.ts';
import { encodeCommand } from './encode-command.ts';

interface Misbehavior {
  readonly port: 'clientPort' | 'peerPort';
  /** Each server gets this many new connections per second. The client never closes one. */
  readonly perSecond: number;
  /** Sent once. The client then neither reads nor writes. */
  readonly bytes: Buffer;
}

const largeValue = 'x'.repeat(400_000);
const setLarge = encodeCommand('SET', 'unfinished', largeValue);
const multi = encodeCommand('MULTI');
const costlyReads = encodeCommand('SMEMBERS', 'many').repeat(2_000);
const nothing = Buffer.alloc(0);
const garbage = Buffer.alloc(4_096, 0xff);
const onRedisPort = (perSecond: number, text: string): Misbehavior => ({
  port: 'clientPort',
  perSecond,
  bytes: Buffer.from(text),
});

const misbehaviors = {
  idle: onRedisPort(10, ''),
  unreadReplies: onRedisPort(1, encodeCommand('GET', 'large').repeat(1_000)),
  unfinishedCommand: onRedisPort(3, setLarge.slice(0, -10)),
  unfinishedTransaction: onRedisPort(2, multi + setLarge),
  protocolError: onRedisPort(2, '*1\r\n$-7\r\n'),
  costlyTransaction: onRedisPort(0.2, multi + costlyReads + encodeCommand('EXEC')),
  idleSession: { port: 'peerPort', perSecond: 2, bytes: nothing },
  garbageSession: { port: 'peerPort', perSecond: 2, bytes: garbage },
  idlePeer: { port: 'peerPort', perSecond: 2, bytes: nothing },
  garbagePeer: { port: 'peerPort', perSecond: 2, bytes: garbage },
} satisfies Record<string, Misbehavior>;

/** Creates the keys that the misbehaving clients read. */
export async function prepareLargeKeys(client: Redis): Promise<void> {
  await client.set('large', largeValue);
  for (let i = 0; i < 5; i += 1)
    await client.sadd(
      'many',
      Array.from({ length: 10_000 }, (_, j) => `member:${i}:${j}`),
    );
}

/** Starts every misbehavior on every server. The returned function ends all connections. */
export function startMisbehavingClients(servers: readonly ServerProcess[]): () => void {
  const sockets = new Set<Socket>();
  const timers = Object.values(misbehaviors).map(({ bytes, perSecond, port }) =>
    setInterval(() => {
      for (const { options } of servers) {
        const socket = connect({ host: options.host.address, port: options[port] }).pause();
        sockets.add(socket);
        socket.on('error', () => {}); // The server may disconnect such a client.
        socket.on('close', () => sockets.delete(socket));
        socket.write(bytes);
      }
    }, 1_000 / perSecond),
  );
  return () => {
    for (const timer of timers) clearInterval(timer);
    for (const socket of sockets) socket.destroy();
  };
}
