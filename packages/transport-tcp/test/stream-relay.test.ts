/** Flow control of the relay that carries client connections between threads. */
import { randomUUID } from 'node:crypto';
import { Duplex, PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { RelayedStream, StreamRelay, transitBytesMax, windowBytes } from '../src/stream-relay.ts';
import { until } from './peer-helpers.ts';

test('a writer waits until the reader has consumed part of the window', async () => {
  let sentBytes = 0;
  const transit = { tryAdd: () => true };
  const reader: RelayedStream = new RelayedStream(
    1,
    undefined,
    (message) => {
      if (message.kind === 'consumed') setImmediate(() => writer.receive(message));
    },
    transit,
  );
  const writer = new RelayedStream(
    1,
    undefined,
    (message) => {
      if (message.kind !== 'data') return;
      sentBytes += message.bytes.length;
      reader.receive(message);
    },
    transit,
  );
  const chunks = Array.from({ length: 16 }, (_, i) => Buffer.alloc(windowBytes / 2, i));
  for (const chunk of chunks) writer.write(chunk);
  expect(sentBytes).toBe(windowBytes);
  const received: Uint8Array[] = [];
  reader.on('data', (chunk: Uint8Array) => received.push(chunk));
  await until(() => writer.writableLength === 0 && reader.readableLength === 0, 'all is read');
  expect(Buffer.concat(received).equals(Buffer.concat(chunks))).toBe(true);
});

test('a stream counts until the other thread has closed it too', async () => {
  const name = randomUUID();
  const [near, far] = [new StreamRelay(name), new StreamRelay(name, () => {})];
  const socket = new PassThrough();
  near.forward(1, socket, 'client');
  socket.destroy();
  // Messages are delivered only in a later turn, so the other side cannot have answered yet.
  await new Promise((resolve) => socket.once('close', resolve));
  expect(near.size).toBe(1);
  await until(() => near.size === 0 && far.size === 0, 'both sides have closed the stream');
  near.close();
  far.close();
});

test('large writes reach the other thread a few at a time, and delay no small one', async () => {
  const name = randomUUID();
  const streams: RelayedStream[] = [];
  const [near, far] = [new StreamRelay(name), new StreamRelay(name, (one) => streams.push(one))];
  // These sockets accept all output, and have no input.
  let receivedBytes = 0;
  const write = (chunk: Buffer, _: unknown, done: () => void): void => {
    receivedBytes += chunk.length;
    done();
  };
  for (let id = 0; id <= 20; id += 1) near.forward(id, new Duplex({ read() {}, write }), 'client');
  await until(() => streams.length === 21, 'all streams are open');
  const [small, ...large] = streams;
  const chunk = Buffer.alloc(windowBytes / 2);
  for (const stream of large) stream.write(chunk);
  small?.write('x');
  const waiting = streams.filter(({ writableLength }) => writableLength > 0);
  expect(waiting).toEqual(large.slice(transitBytesMax / chunk.length));
  await until(() => receivedBytes === 20 * chunk.length + 1, 'all is received');
  near.close();
  far.close();
});
