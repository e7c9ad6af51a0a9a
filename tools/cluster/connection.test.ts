/** Tests how `send` classifies failures. The verdicts of the torture test depend on it. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { connect, ErrorReply, NotSentError, ReplyLostError, send } from './connection.ts';
import { hangTimeoutMs } from './deadline.ts';

async function connectTo(onCommand: (socket: Socket) => void) {
  const received: string[] = [];
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (bytes) => {
      received.push(String(bytes));
      onCommand(socket);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const redis = await connect({ host: '127.0.0.1', port }, hangTimeoutMs);
  onTestFinished(() => {
    redis.disconnect();
    server.close();
  });
  return { redis, received };
}

test('an error reply is returned with its code, and no handshake is sent', async () => {
  const { redis, received } = await connectTo((socket) => socket.write('-RSL_NOT_LEADER no\r\n'));
  const reply = await send(redis, ['GET', 'k'], hangTimeoutMs);
  expect(reply).toBeInstanceOf(ErrorReply);
  expect(reply).toMatchObject({ code: 'RSL_NOT_LEADER' });
  expect(received).toEqual(['*2\r\n$3\r\nGET\r\n$1\r\nk\r\n']);
});

test('a lost connection leaves the outcome unknown, and later commands are not sent', async () => {
  const { redis, received } = await connectTo((socket) => socket.resetAndDestroy());
  await expect(send(redis, ['INCR', 'k'], hangTimeoutMs)).rejects.toThrow(ReplyLostError);
  await expect(send(redis, ['INCR', 'k'], hangTimeoutMs)).rejects.toThrow(NotSentError);
  expect(received).toHaveLength(1);
  expect(redis.status).toBe('end');
});

test('a command that times out has an unknown outcome', async () => {
  const { redis } = await connectTo(() => {});
  await expect(send(redis, ['INCR', 'k'], 1)).rejects.toThrow(ReplyLostError);
});
