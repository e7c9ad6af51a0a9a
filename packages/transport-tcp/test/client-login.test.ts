/** Tests what a client can cost before it has logged in, and where a password may be sent. */
import { afterEach, describe, expect, test } from 'vitest';
import { tcpConnector, tcpEndpoint } from '../src/index.ts';
import {
  closeAllClients,
  connectPair,
  connectRawClient,
  createTestConnector,
  encodeTextFrame,
  openTestListener,
  TestListener,
} from './client-helpers.ts';
import { createPortContext } from './context.ts';
import { closeAfterTest, closeEndpoints, modes, openTransport } from './endpoint-helpers.ts';
import { closeAll, until } from './peer-helpers.ts';

afterEach(async () => {
  await closeAllClients();
  await closeAll();
  await closeEndpoints();
});

describe.each(modes)('%s', (mode) => {
  test('a new client replaces one that has not logged in, but never one that has', async () => {
    const endpoint = tcpEndpoint({ listen: '127.0.0.1:0', clients: { connectionsMax: 3 } });
    await openTransport(endpoint, mode);
    const listener = closeAfterTest(await endpoint.clients.open(createPortContext()));
    const server = new TestListener(listener, []);
    const connector = createTestConnector();
    const join = async (logsIn: boolean) => {
      const client = connector.dial(server.address);
      await until(() => client.events.length > 0, 'the client is answered');
      expect(client.events).toEqual(['open']);
      const { connection } = server.connections.at(-1) ?? expect.unreachable();
      connection.setAuthenticated?.(false);
      if (logsIn) connection.setAuthenticated?.(true);
      return client;
    };
    const [first, ...strangers] = [await join(true), await join(false), await join(false)];
    const users = [first];
    for (const stranger of strangers) {
      users.push(await join(true));
      await until(() => stranger.isClosed, 'the oldest stranger is closed');
    }
    const extra = connector.dial(server.address);
    await until(() => extra.isClosed, 'the client is refused');
    expect(users.map(({ isClosed }) => isClosed)).toEqual([false, false, false]);
    expect(server.counter('evicted.too-many-connections')).toBe(2);
  });

  test('a client whose login is being checked outlasts newer connections', async () => {
    const endpoint = tcpEndpoint({ listen: '127.0.0.1:0', clients: { connectionsMax: 3 } });
    await openTransport(endpoint, mode);
    const listener = closeAfterTest(await endpoint.clients.open(createPortContext()));
    const [server, connector] = [new TestListener(listener, []), createTestConnector()];
    const serverEnds = [];
    for (let i = 0; i < 8; i += 1) {
      const [client, serverEnd] = await connectPair(connector, server);
      serverEnds.push(serverEnd);
      serverEnd.connection.setAuthenticated?.(false);
      client.send('hello');
      await until(() => serverEnd.events.length > 0, 'the hello arrives');
    }
    expect(server.counter('evicted.too-many-connections')).toBe(5);
    expect(serverEnds[0]?.events).toEqual(['hello']);
  });
});

test.each([
  ['the header of a large frame', encodeTextFrame('x'.repeat(5_000)).subarray(0, 8)],
  ['many small frames', Buffer.concat(Array(9).fill(encodeTextFrame('x'.repeat(1_000))))],
])('closes a client that sends %s before its login', async (_, bytes) => {
  const server = await openTestListener({ deadAfterMs: 3_600_000 });
  const client = await connectRawClient(server.address);
  server.connections[0]?.connection.setAuthenticated?.(false);
  client.socket.write(bytes);
  await until(() => client.closed, 'the client is closed');
  expect(server.connections[0]?.isClosed).toBe(true);
});

test('does not deliver a large frame before the login', async () => {
  const [client, serverEnd] = await connectPair(createTestConnector(), await openTestListener());
  serverEnd.connection.setAuthenticated?.(false);
  client.send('x'.repeat(5_000));
  await until(() => serverEnd.events.length > 0, 'the frame is handled');
  expect(serverEnd.events).toEqual(['closed']);
});

test('accepts large frames after the login', async () => {
  const [client, serverEnd] = await connectPair(createTestConnector(), await openTestListener());
  serverEnd.connection.setAuthenticated?.(false);
  serverEnd.connection.setAuthenticated?.(true);
  const text = 'x'.repeat(200_000);
  client.send(text);
  await until(() => serverEnd.events.length > 0, 'the frame arrives');
  expect(serverEnd.events).toEqual([text]);
});

test('without TLS, only a loopback address that no resolver maps is confidential', () => {
  const addresses = ['127.0.0.1:1', '[::1]:1', 'localhost:1', '10.0.0.1:1', '127.example:1', '?'];
  const confidential = addresses.filter((address) => tcpConnector().isConfidential(address));
  expect(confidential).toEqual(addresses.slice(0, 3));
  expect(tcpConnector({ resolve: () => '10.0.0.1:1' }).isConfidential('127.0.0.1:1')).toBe(false);
});
