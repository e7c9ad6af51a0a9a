/** Timeouts, cleanup and options of client connections, with a manual clock. */
import { afterEach, expect, test } from 'vitest';
import { type TcpConnectorOptions, tcpConnector, tcpListener } from '../src/index.ts';
import { closeAll, RawClient, until, FaultyProxy } from './peer-helpers.ts';
import {
  closeAllClients,
  createTestConnector,
  encodeTextFrame,
  connectRawClient,
  ManualClock,
  connectPair,
  openTestListener,
  RawServer,
} from './client-helpers.ts';

afterEach(async () => {
  await closeAllClients();
  await closeAll();
});

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Advances the clock tick by tick, allowing the traffic of each tick to arrive. */
async function advanceTime(clock: ManualClock, ms: number): Promise<void> {
  for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += 25) {
    clock.advance(25);
    for (let i = 0; i < 20; i++) await nextTurn();
  }
}

/** Advances the clock until `count` timers remain. Lingering sockets are destroyed meanwhile. */
async function advanceUntilTimerCount(clock: ManualClock, count: number): Promise<void> {
  for (let i = 0; i < 1_000 && clock.timers.size > count; i++) await advanceTime(clock, 25);
  expect(clock.timers.size).toBe(count);
}

const shortTimeouts = { pingIntervalMs: 100, deadAfterMs: 400 };

test('closes a connection that sends no complete hello within handshakeTimeoutMs', async () => {
  const clock = new ManualClock();
  const server = await openTestListener({ clock, handshakeTimeoutMs: 200 });
  const silent = new RawClient(server.address);
  const partial = new RawClient(server.address);
  partial.socket.write('RSLC');
  await until(() => server.counter('accepts') === 2, 'both sockets are accepted');
  await advanceTime(clock, 150);
  expect([silent.closed, partial.closed]).toEqual([false, false]);
  await advanceTime(clock, 75);
  await until(() => silent.closed && partial.closed, 'both sockets are closed');
  expect(server.counter('handshakesTimedOut')).toBe(2);
});

test('fails a dial that is not answered within handshakeTimeoutMs', async () => {
  const rawServer = await RawServer.open();
  try {
    const clock = new ManualClock();
    const connector = createTestConnector({ clock, handshakeTimeoutMs: 200 });
    const client = connector.dial(rawServer.address);
    await until(() => rawServer.chunks.length === 1, 'the hello has arrived');
    await advanceTime(clock, 150);
    expect(client.events).toEqual([]);
    await advanceTime(clock, 75);
    expect(client.events).toEqual(['closed']);
    expect(client.error?.message).toMatch(/did not answer within 200 ms/);
    expect(connector.connector.counters()['handshakesTimedOut']).toBe(1);
  } finally {
    await rawServer.close();
  }
});

test('pings an idle connection, and closes it after deadAfterMs of silence', async () => {
  const clock = new ManualClock();
  const server = await openTestListener({ clock, ...shortTimeouts });
  const proxy = await FaultyProxy.start(server.address);
  const [client, serverEnd] = await connectPair(
    createTestConnector({ clock, ...shortTimeouts }),
    server,
    proxy.address,
  );
  // Both ends answer pings while the proxy forwards them.
  await advanceTime(clock, 2_000);
  expect([client.events, serverEnd.events]).toEqual([['open'], []]);
  proxy.blackhole();
  await advanceTime(clock, 350);
  expect([client.isClosed, serverEnd.isClosed]).toEqual([false, false]);
  await advanceTime(clock, 200);
  expect([client.events, serverEnd.events]).toEqual([['open', 'closed'], ['closed']]);
  expect(client.error?.message).toMatch(/silent for 400 ms/);
  expect(serverEnd.error?.message).toMatch(/silent for 400 ms/);
});

test('a side that slowly receives a frame sends keep-alives, as pings wait behind it', async () => {
  const clock = new ManualClock();
  const server = await openTestListener({ clock, ...shortTimeouts });
  const rawClient = await connectRawClient(server.address);
  const bytesBefore = rawClient.received.length;
  const frame = encodeTextFrame('x'.repeat(100));
  for (let sent = 10; sent <= 100; sent += 10) {
    rawClient.socket.write(frame.subarray(sent - 10, sent));
    await until(() => server.connections[0]?.connection.partialFrameBytes === sent, 'the bytes');
    await advanceTime(clock, 25);
  }
  await until(() => rawClient.received.length > bytesBefore, 'a keep-alive has arrived');
  const pong = [4, 0, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0];
  expect([...rawClient.received.subarray(bytesBefore, bytesBefore + 12)]).toEqual(pong);
});

test('a paused connection does not time out at either end', async () => {
  const clock = new ManualClock();
  const server = await openTestListener({ clock, ...shortTimeouts });
  const [client, serverEnd] = await connectPair(
    createTestConnector({ clock, ...shortTimeouts }),
    server,
  );
  serverEnd.connection.pause();
  client.send('delayed');
  await advanceTime(clock, 2_000);
  expect([client.events, serverEnd.events]).toEqual([['open'], []]);
  // The same holds if both ends are paused.
  client.connection.pause();
  await advanceTime(clock, 2_000);
  expect([client.events, serverEnd.events]).toEqual([['open'], []]);
  client.connection.resume();
  serverEnd.connection.resume();
  await until(() => serverEnd.events.length > 0, 'the frame has arrived');
  await advanceTime(clock, 1_000);
  expect([client.events, serverEnd.events]).toEqual([['open'], ['delayed']]);
});

test('a paused connection closes if the client stops taking its output', async () => {
  const clock = new ManualClock();
  const server = await openTestListener({ clock });
  const rawClient = await connectRawClient(server.address);
  const [serverEnd] = server.connections;
  rawClient.socket.pause();
  serverEnd?.connection.pause();
  const frame = [Buffer.alloc(4_000)];
  /** Keeps the kernel's buffers full. */
  const advanceWhileSending = async (seconds: number): Promise<void> => {
    for (let i = 0; i < seconds && serverEnd?.isClosed === false; i++) {
      for (let sent = 0; sent < 100; sent++) serverEnd.connection.send(frame);
      await nextTurn();
      for (let tick = 0; tick < 10; tick++) clock.advance(100);
    }
  };
  await advanceWhileSending(59);
  expect(serverEnd?.isClosed).toBe(false);
  await advanceWhileSending(1_000);
  expect(serverEnd?.error?.message).toMatch(/a write did not finish/);
});

test('a paused connection detects a reset by the client', async () => {
  const clock = new ManualClock();
  const server = await openTestListener({ clock, ...shortTimeouts });
  const rawClient = await connectRawClient(server.address);
  const [serverEnd] = server.connections;
  serverEnd?.connection.pause();
  rawClient.socket.resetAndDestroy();
  await advanceTime(clock, 300);
  await until(() => serverEnd?.isClosed === true, 'the connection is closed');
});

test('closing everything leaks no socket, timer or server', async () => {
  const activeResources = (): string[] =>
    process.getActiveResourcesInfo().filter((name) => /^(TCP|Timeout)/.test(name));
  const before = activeResources().length;
  const clock = new ManualClock();
  const server = await openTestListener({ clock, handshakeTimeoutMs: 200 });
  const connector = createTestConnector({ clock, handshakeTimeoutMs: 200 });
  for (let i = 0; i < 20; i++) {
    const [client, serverEnd] = await connectPair(connector, server);
    serverEnd.connection.pause();
    for (let n = 0; n < 10; n++) client.send('x'.repeat(10_000));
    if (i % 2 === 0) client.connection.close();
    else serverEnd.connection.close();
    connector.dial(server.address).connection.close();
    connector.dial('127.0.0.1:1');
    connector.dial('no address');
  }
  await connectPair(connector, server);
  const rawClients = [new RawClient(server.address), new RawClient(server.address)];
  await until(
    () => rawClients.every(({ socket }) => !socket.connecting),
    'the raw clients are connected',
  );
  expect(clock.timers.size).toBe(2);
  const closing = server.listener.close();
  await closeAllClients();
  await advanceUntilTimerCount(clock, 0);
  await closing;
  await until(
    () => activeResources().length <= before,
    `no resources have leaked: ${activeResources().join()}`,
  );
});

test('a connector stops its timer when idle, and restarts it for a new connection', async () => {
  const clock = new ManualClock();
  const server = await openTestListener({ clock });
  const connector = createTestConnector({ clock, ...shortTimeouts });
  for (let i = 0; i < 3; i++) {
    const [client, serverEnd] = await connectPair(connector, server);
    expect(clock.timers.size).toBe(2);
    client.connection.close();
    await until(() => serverEnd.isClosed, 'the server end is closed');
    await advanceUntilTimerCount(clock, 1);
  }
});

const invalid = (option: string) => expect.objectContaining({ code: 'RSL_INVALID_OPTION', option });

test('the listener and the connector validate their options immediately', () => {
  const connector = (options: object) => () => tcpConnector(options as TcpConnectorOptions);
  const listener = (options: object, address = '127.0.0.1:0') => {
    return () => tcpListener(address, options);
  };
  for (const create of [connector, listener]) {
    expect(create({ handshakeTimeoutMs: 49 })).toThrow(/handshakeTimeoutMs: .* 50 to 600000/);
    expect(create({ frameBytesMax: 0 })).toThrow(invalid('frameBytesMax'));
    expect(create({ frameBytes: 100 })).toThrow(/did you mean frameBytesMax\?/);
  }
  expect(listener({ connectionsMax: 0 })).toThrow(invalid('connectionsMax'));
  expect(connector({ connectionsMax: 1 })).toThrow(invalid('connectionsMax'));
  expect(listener({}, '7501')).toThrow(invalid('listen'));
  expect(listener({}, '0.0.0.0:0')).toThrow(/tcpListener\('0.0.0.0:0', { allowPlaintext: true }\)/);
  expect(listener({ allowPlaintext: true }, '0.0.0.0:0')).not.toThrow();
});

test("the size limits of a listener default to the replica's limits", async () => {
  const { createPortContext } = await import('./context.ts');
  const limits = { frameBytesMax: 1_000, sendQueueBytesMax: 2_000 };
  const listener = await tcpListener('127.0.0.1:0').open(createPortContext({ limits }));
  expect(listener.limits).toMatchObject(limits);
  await listener.close();
  // The queue must hold one frame plus its envelope, even if the replica's limit is lower.
  const tight = { frameBytesMax: 1_000, sendQueueBytesMax: 1_000 };
  const tightListener = await tcpListener('127.0.0.1:0').open(createPortContext({ limits: tight }));
  expect(tightListener.limits.sendQueueBytesMax).toBe(1_008);
  await tightListener.close();
});
