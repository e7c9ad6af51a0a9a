/** Tests reading accepted sockets into a reused buffer. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { readBytes } from '../src/read-bytes.ts';

/** Returns the accepted end of a connection on which `bytes` are being sent. */
async function acceptSenderOf(bytes: Buffer): Promise<Socket> {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  connect((server.address() as AddressInfo).port, '127.0.0.1').end(bytes);
  const [socket] = (await once(server, 'connection')) as [Socket];
  return socket;
}

async function receiveWithPauses(): Promise<void> {
  const sent = randomBytes(8 * 1024 * 1024);
  const socket = await acceptSenderOf(sent.subarray(2));
  socket.pause();
  for (const at of [1, 0]) socket.unshift(sent.subarray(at, at + 1));
  const chunks: Buffer[] = [];
  const buffers = new Set<ArrayBufferLike>();
  let readsInPause = 0;
  let readsInPauseMax = 0;
  readBytes(socket, (bytes) => {
    chunks.push(Buffer.from(bytes));
    buffers.add(bytes.buffer);
    readsInPause = socket.isPaused() ? readsInPause + 1 : 0;
    readsInPauseMax = Math.max(readsInPauseMax, readsInPause);
    if (socket.isPaused()) return;
    // A stream calls `read` itself to refill its buffer, even while it is paused.
    socket.pause().read(0);
    setImmediate(() => setImmediate(() => socket.resume()));
  });
  await once(socket, 'end');
  expect(Buffer.concat(chunks).equals(sent)).toBe(true);
  expect(buffers.size).toBeLessThan(chunks.length / 4);
  expect(readsInPauseMax).toBeLessThanOrEqual(1);
}

test('sockets share a buffer, keep their bytes in order, and stop when paused', async () => {
  expect.assertions(6);
  await Promise.all([receiveWithPauses(), receiveWithPauses()]);
});
