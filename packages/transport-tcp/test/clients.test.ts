/** Framing, limits and backpressure on client connections. */
import { afterEach, expect, test } from 'vitest';
import { envelopeBytes, envelopeTypes, writeEnvelope } from '@rsl/peering';
import { skipUnlessAddressAvailable } from './loopback.ts';
import { encodeClientHello } from '../src/client-handshake.ts';
import { closeAll, RawClient, until } from './peer-helpers.ts';
import {
  closeAllClients,
  createTestConnector,
  encodeTextFrame,
  connectRawClient,
  rawClientHello,
  connectPair,
  openTestListener,
  RawServer,
} from './client-helpers.ts';

afterEach(async () => {
  await closeAllClients();
  await closeAll();
});

test('closes and counts connections with an invalid hello, and logs only once', async () => {
  const server = await openTestListener();
  const invalidHellos = [
    Buffer.from('GET / HTTP/1.1\r\n'),
    encodeClientHello({ frameBytesMax: 0, refusal: 'not-serving' }),
    encodeClientHello({ frameBytesMax: 0 }),
  ];
  for (const [i, bytes] of invalidHellos.entries()) {
    const rawClient = new RawClient(server.address);
    rawClient.socket.write(bytes);
    await until(() => rawClient.closed, 'the socket is closed');
    expect(rawClient.received.length).toBe(0);
    expect(server.counter('invalid.handshake')).toBe(i + 1);
  }
  expect(server.connections).toEqual([]);
  const warnings = server.logLines.filter(({ level }) => level === 'warn');
  expect(warnings.map(({ fields }) => fields['code'])).toEqual(['RSL_FRAME_INVALID']);
});

test('delivers frames that arrive in the same segment as the hello', async () => {
  const server = await openTestListener();
  const rawClient = new RawClient(server.address);
  rawClient.socket.write(
    Buffer.concat([rawClientHello, encodeTextFrame('one'), encodeTextFrame('two')]),
  );
  await until(() => server.connections[0]?.events.length === 2, 'both frames have arrived');
  expect(server.connections[0]?.events).toEqual(['one', 'two']);
});

test('an invalid envelope length or type disconnects with RSL_FRAME_INVALID', async () => {
  const server = await openTestListener({ frameBytesMax: 1_000 });
  const envelope = Buffer.alloc(envelopeBytes);
  for (const [reason, type, length] of [
    ['length', envelopeTypes.frame, 1_001],
    ['length', envelopeTypes.ping, 1_000],
    ['type', 77, 4],
  ] as const) {
    const rawClient = await connectRawClient(server.address);
    const before = server.counter(`invalid.${reason}`);
    writeEnvelope(envelope, 0, type, 0, length);
    rawClient.socket.write(Buffer.concat([encodeTextFrame('x'.repeat(1_000)), envelope]));
    await until(() => rawClient.closed, 'the socket is closed');
    const serverEnd = server.connections.at(-1);
    expect(serverEnd?.events).toEqual(['x'.repeat(1_000), 'closed']);
    expect(serverEnd?.error).toHaveProperty('code', 'RSL_FRAME_INVALID');
    expect(server.counter(`invalid.${reason}`)).toBe(before + 1);
  }
});

test('discards a partial frame at the end of the stream, and closes without error', async () => {
  const server = await openTestListener();
  const rawClient = await connectRawClient(server.address);
  rawClient.socket.end(encodeTextFrame('never whole').subarray(0, 12));
  await until(() => server.connections[0]?.isClosed === true, 'the connection is closed');
  expect(server.connections[0]?.events).toEqual(['closed']);
  expect(server.connections[0]?.error).toBeUndefined();
});

test('reports a connection reset as an error', async () => {
  const server = await openTestListener();
  const rawClient = await connectRawClient(server.address);
  rawClient.socket.resetAndDestroy();
  await until(() => server.connections[0]?.isClosed === true, 'the connection is closed');
  expect(server.connections[0]?.error).toMatchObject({ code: 'ECONNRESET' });
});

test('the lower frameBytesMax of the two ends applies in both directions', async () => {
  const server = await openTestListener({ frameBytesMax: 100 });
  const [client, serverEnd] = await connectPair(createTestConnector(), server);
  for (const side of [client, serverEnd]) {
    expect(() => side.send('x'.repeat(101))).toThrow(RangeError);
    expect(side.send('x'.repeat(100))).toBe(true);
  }
  await until(
    () => serverEnd.events.length === 1 && client.events.length === 2,
    'both frames have arrived',
  );
});

test('incomplete hellos do not keep a client out', async () => {
  const server = await openTestListener({ connectionsMax: 2, handshakeTimeoutMs: 600_000 });
  const stalled = Array.from({ length: 5 }, () => new RawClient(server.address));
  for (const { socket } of stalled) socket.write('RSLC\x01');
  await until(() => stalled.filter(({ closed }) => closed).length === 3, 'two remain');
  const client = createTestConnector().dial(server.address);
  await until(() => client.events.length > 0, 'the attempt has ended');
  expect(client.events).toEqual(['open']);
});

test('immediately closes and counts connections above connectionsMax', async () => {
  const server = await openTestListener({ connectionsMax: 2 });
  const connector = createTestConnector();
  const [first] = await connectPair(connector, server);
  const rawClient = await connectRawClient(server.address);
  const third = connector.dial(server.address);
  await until(() => third.events.length > 0, 'the third connection is closed');
  expect(third.events).toEqual(['closed']);
  expect(third.error).toMatchObject({ reason: 'too-many-connections' });
  expect(server.counter('refused.too-many-connections')).toBe(1);
  expect(first.events).toEqual(['open']);
  first.connection.close();
  rawClient.socket.destroy();
  await until(() => server.connections[0]?.isClosed === true, 'the first connection is closed');
  let fourth = connector.dial(server.address);
  await until(() => {
    if (fourth.isClosed) fourth = connector.dial(server.address);
    return fourth.events.includes('open');
  }, 'a new connection is accepted');
});

test('sends all frames that are queued in one turn with a single write', async () => {
  const rawServer = await RawServer.open();
  try {
    const client = createTestConnector().dial(rawServer.address);
    await until(() => rawServer.chunks.length === 1, 'the hello has arrived');
    rawServer.sockets[0]?.write(rawClientHello);
    await until(() => client.events.includes('open'), 'the client is connected');
    for (let i = 0; i < 200; i++) client.send('x'.repeat(20));
    expect(client.connection.queuedBytes).toBe(200 * (envelopeBytes + 20));
    await until(() => rawServer.chunks.length > 1, 'the frames have arrived');
    expect(rawServer.chunks[1]?.length).toBe(200 * (envelopeBytes + 20));
  } finally {
    await rawServer.close();
  }
});

test('resolves host names, and listens on IPv6 and on port 0', async (context) => {
  await skipUnlessAddressAvailable('::1', context);
  const connector = createTestConnector();
  const ipv6Server = await openTestListener({ address: '[::1]:0' });
  expect(ipv6Server.address).toMatch(/^\[::1\]:[1-9]\d*$/);
  const [client, serverEnd] = await connectPair(connector, ipv6Server);
  expect(client.connection.remote).toBe(ipv6Server.address);
  expect(serverEnd.connection.remote).toMatch(/^\[::1\]:[1-9]\d*$/);
  const ipv4Server = await openTestListener();
  const namedAddress = ipv4Server.address.replace('127.0.0.1', 'localhost');
  const [byName] = await connectPair(connector, ipv4Server, namedAddress);
  expect(byName.connection.remote).toBe(namedAddress);
});

test('delays drain until the rejected frame fits, even if half the queue is free', async () => {
  const [MiB, nextTurn] = [1 << 20, () => new Promise((resolve) => setImmediate(resolve))];
  const limits = { frameBytesMax: 7 * MiB, sendQueueBytesMax: 8 * MiB };
  const server = await openTestListener(limits);
  const [client, serverEnd] = await connectPair(createTestConnector(limits), server);
  serverEnd.connection.pause();
  // Fill the kernel's buffers, leaving the send queue less than half full.
  for (let idleTurns = 0; idleTurns < 100; idleTurns++) {
    while (client.connection.queuedBytes < 3 * MiB) {
      client.connection.send([new Uint8Array(MiB)]);
      idleTurns = 0;
    }
    await nextTurn();
  }
  expect(client.connection.queuedBytes).toBeLessThan(4 * MiB);
  const large = [new Uint8Array(7 * MiB)];
  expect(client.connection.send(large)).toBe(false);
  let wasAccepted: boolean | undefined;
  client.on.drain = () => {
    wasAccepted ??= client.connection.send(large);
  };
  serverEnd.connection.resume();
  await until(() => wasAccepted !== undefined, 'drain is emitted');
  expect(wasAccepted).toBe(true);
});
