import { FrameError } from '@rsl/core';
import { afterEach, expect, test } from 'vitest';
import { encodeHandshake, envelopeBytes, envelopeTypes, writeEnvelope } from '@rsl/peering';
import { skipUnlessAddressAvailable } from './loopback.ts';
import { encodeClientHello } from '../src/client-handshake.ts';
import { closeAll, rawPeerHello, RawClient, until } from './peer-helpers.ts';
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

test('what does not greet like a client is closed, counted, and logged once', async () => {
  const replica = await openTestListener();
  const strange = [
    Buffer.from('GET / HTTP/1.1\r\n'),
    encodeHandshake(rawPeerHello),
    encodeClientHello({ frameBytesMax: 0 }),
  ];
  for (const [i, bytes] of strange.entries()) {
    const stranger = new RawClient(replica.address);
    stranger.socket.write(bytes);
    await until(() => stranger.closed, 'it is closed');
    expect(stranger.received.length).toBe(0);
    expect(replica.counter('invalid.handshake')).toBe(i + 1);
  }
  expect(replica.connections).toEqual([]);
  const warnings = replica.logLines.filter(({ level }) => level === 'warn');
  expect(warnings.map(({ fields }) => fields['code'])).toEqual(['RSL_FRAME_INVALID']);
});

test('frames in the same segment as a hello arrive', async () => {
  const replica = await openTestListener();
  const stranger = new RawClient(replica.address);
  stranger.socket.write(
    Buffer.concat([rawClientHello, encodeTextFrame('one'), encodeTextFrame('two')]),
  );
  await until(() => replica.connections[0]?.events.length === 2, 'both arrive');
  expect(replica.connections[0]?.events).toEqual(['one', 'two']);
});

test('a frame longer than frameBytesMax closes the connection with FrameError', async () => {
  const replica = await openTestListener({ frameBytesMax: 1_000 });
  const envelope = Buffer.alloc(envelopeBytes);
  for (const [reason, type, length] of [
    ['length', envelopeTypes.frame, 1_001],
    ['length', envelopeTypes.ping, 1_000],
    ['type', 77, 4],
  ] as const) {
    const stranger = await connectRawClient(replica.address);
    const before = replica.counter(`invalid.${reason}`);
    writeEnvelope(envelope, 0, type, 0, length);
    stranger.socket.write(Buffer.concat([encodeTextFrame('x'.repeat(1_000)), envelope]));
    await until(() => stranger.closed, 'it is closed');
    const party = replica.connections.at(-1);
    expect(party?.events).toEqual(['x'.repeat(1_000), 'closed']);
    expect(party?.error).toBeInstanceOf(FrameError);
    expect(replica.counter(`invalid.${reason}`)).toBe(before + 1);
  }
});

test('half a frame, then the end: closed without a frame and without an error', async () => {
  const replica = await openTestListener();
  const stranger = await connectRawClient(replica.address);
  stranger.socket.end(encodeTextFrame('never whole').subarray(0, 12));
  await until(() => replica.connections[0]?.isClosed === true, 'it is closed');
  expect(replica.connections[0]?.events).toEqual(['closed']);
  expect(replica.connections[0]?.error).toBeUndefined();
});

test('a reset is an error', async () => {
  const replica = await openTestListener();
  const stranger = await connectRawClient(replica.address);
  stranger.socket.resetAndDestroy();
  await until(() => replica.connections[0]?.isClosed === true, 'it is closed');
  expect(replica.connections[0]?.error).toMatchObject({ code: 'ECONNRESET' });
});

test('the side that takes less bounds the frames of both', async () => {
  const replica = await openTestListener({ frameBytesMax: 100 });
  const [client, party] = await connectPair(createTestConnector(), replica);
  for (const side of [client, party]) {
    expect(() => side.send('x'.repeat(101))).toThrow(RangeError);
    expect(side.send('x'.repeat(100))).toBe(true);
  }
  await until(() => party.events.length === 1 && client.events.length === 2, 'both arrive');
});

test('further connections than connectionsMax are closed at once and counted', async () => {
  const replica = await openTestListener({ connectionsMax: 2 });
  const clients = createTestConnector();
  const [first] = await connectPair(clients, replica);
  // A stranger counts: it holds a socket like anybody.
  const stranger = new RawClient(replica.address);
  await until(() => replica.counter('accepts') === 2, 'two are in');
  const third = clients.dial(replica.address);
  await until(() => third.events.length > 0, 'the third is closed');
  expect(third.events).toEqual(['closed']);
  expect(third.error).toBeInstanceOf(Error);
  expect(replica.counter('refused.too-many-connections')).toBe(1);
  expect(first.events).toEqual(['open']);
  first.connection.close();
  stranger.socket.destroy();
  await until(() => replica.connections[0]?.isClosed === true, 'the first has gone');
  let fourth = clients.dial(replica.address);
  await until(() => {
    if (fourth.isClosed) fourth = clients.dial(replica.address);
    return fourth.events.includes('open');
  }, 'there is room again');
});

test('what was queued in one turn leaves in one write', async () => {
  const strange = await RawServer.open();
  try {
    const client = createTestConnector().dial(strange.address);
    await until(() => strange.chunks.length === 1, 'its hello came');
    strange.sockets[0]?.write(rawClientHello);
    await until(() => client.events.includes('open'), 'it is connected');
    for (let i = 0; i < 200; i++) client.send('a frame of twenty b.');
    expect(client.connection.queuedBytes).toBe(200 * (envelopeBytes + 20));
    await until(() => strange.chunks.length > 1, 'they came');
    expect(strange.chunks[1]?.length).toBe(200 * (envelopeBytes + 20));
  } finally {
    await strange.close();
  }
});

test('names are resolved, and IPv6 and port 0 listened on', async (running) => {
  await skipUnlessAddressAvailable('::1', running);
  const clients = createTestConnector();
  const six = await openTestListener({ address: '[::1]:0' });
  expect(six.address).toMatch(/^\[::1\]:[1-9]\d*$/);
  const [client, party] = await connectPair(clients, six);
  expect(client.connection.remote).toBe(six.address);
  expect(party.connection.remote).toMatch(/^\[::1\]:[1-9]\d*$/);
  const four = await openTestListener();
  const named = four.address.replace('127.0.0.1', 'localhost');
  const [byName] = await connectPair(clients, four, named);
  expect(byName.connection.remote).toBe(named);
});

test('half of the queue is free, and no drain: what was refused would not fit', async () => {
  const [MiB, turn] = [1 << 20, () => new Promise((resolve) => setImmediate(resolve))];
  const bounds = { frameBytesMax: 7 * MiB, sendQueueBytesMax: 8 * MiB };
  const replica = await openTestListener(bounds);
  const [client, party] = await connectPair(createTestConnector(bounds), replica);
  party.connection.pause();
  // Until the kernel takes no more, and less than half of the queue is used.
  for (let calm = 0; calm < 100; calm++) {
    while (client.connection.queuedBytes < 3 * MiB) {
      client.connection.send([new Uint8Array(MiB)]);
      calm = 0;
    }
    await turn();
  }
  expect(client.connection.queuedBytes).toBeLessThan(4 * MiB);
  const large = [new Uint8Array(7 * MiB)];
  expect(client.connection.send(large)).toBe(false);
  let taken: boolean | undefined;
  client.on.drain = () => {
    taken ??= client.connection.send(large);
  };
  party.connection.resume();
  await until(() => taken !== undefined, 'a drain comes');
  expect(taken).toBe(true);
});
