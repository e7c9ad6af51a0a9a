/** The life cycle and the limits of a port that peers and clients share. */
import { withInternalOptions } from '@rsl/core/internal';
import { afterEach, describe, expect, test } from 'vitest';
import { type TcpEndpoint, type TcpEndpointOptions, tcpEndpoint } from '../../src/index.ts';
import {
  closeAllClients,
  connectPair,
  connectRawClient,
  createTestConnector,
  encodeTextFrame,
  ManualClock,
  rawClientHello,
  TestListener,
} from '../client-helpers.ts';
import { createPortContext } from '../context.ts';
import { closeAfterTest, closeEndpoints, modes, openTransport } from '../endpoint-helpers.ts';
import { closeAll, RawClient, until } from '../peer-helpers.ts';

afterEach(async () => {
  await closeAllClients();
  await closeAll();
  await closeEndpoints();
});

const listen = '127.0.0.1:0';

const serve = async ({ clients }: TcpEndpoint): Promise<TestListener> =>
  new TestListener(closeAfterTest(await clients.open(createPortContext())), []);

async function expectRefusal(address: string, reason: string): Promise<void> {
  const client = createTestConnector().dial(address);
  await until(() => client.events.length > 0, 'the client is answered');
  expect(client.error).toMatchObject({ code: 'RSL_CONNECT_FAILED', reason });
}

async function expectPeerWelcome(address: string): Promise<void> {
  const peer = new RawClient(address);
  peer.sendHello();
  await peer.waitForWelcome();
}

describe.each(modes)('%s', (mode) => {
  test('serves clients only while a listener serves, and can be opened again', async () => {
    const endpoint = tcpEndpoint(listen);
    for (let run = 0; run < 2; run++) {
      await expect(serve(endpoint)).rejects.toThrow(/transport is not open/);
      const transport = await openTransport(endpoint, mode);
      await expectRefusal(transport.address, 'not-serving');
      for (let i = 0; i < 2; i++) {
        const listener = await endpoint.clients.open(createPortContext());
        expect(listener.address).toBe(transport.address);
        await expectRefusal(transport.address, 'not-serving');
        await expect(serve(endpoint)).rejects.toThrow(/already has an open client listener/);
        const server = new TestListener(listener, []);
        const [client, serverEnd] = await connectPair(createTestConnector(), server);
        serverEnd.send('last');
        await listener.close();
        await until(() => client.isClosed, 'the client is disconnected');
        expect(client.events).toEqual(['open', 'last', 'closed']);
      }
      await expectRefusal(transport.address, 'not-serving');
      await expectPeerWelcome(transport.address);
      await transport.close();
    }
  });

  test('closing the transport first disconnects both ends of a client connection', async () => {
    const endpoint = tcpEndpoint(listen);
    const transport = await openTransport(endpoint, mode);
    const ends = await connectPair(createTestConnector(), await serve(endpoint));
    await transport.close();
    await until(() => ends.every(({ isClosed }) => isClosed), 'both ends are closed');
  });

  test('identifies a client whose hello arrives byte by byte', async () => {
    const endpoint = tcpEndpoint(listen);
    await openTransport(endpoint, mode);
    const server = await serve(endpoint);
    const { socket } = new RawClient(server.address);
    socket.setNoDelay();
    for (const byte of rawClientHello) {
      await new Promise((resolve) =>
        socket.write(Uint8Array.of(byte), () => setImmediate(resolve)),
      );
    }
    socket.end(encodeTextFrame('only'));
    await until(() => server.connections[0]?.isClosed === true, 'the connection has ended');
    expect(server.connections[0]?.events).toEqual(['only', 'closed']);
  });

  test('neither clients nor silent connections keep a peer out', async () => {
    const limits = { connectionsMax: 2, handshakesMax: 1, clients: { connectionsMax: 3 } };
    const endpoint = tcpEndpoint(
      withInternalOptions({ listen, handshakeTimeoutMs: 600_000, ...limits }),
    );
    const transport = await openTransport(endpoint, mode);
    const { address } = await serve(endpoint);
    await Promise.all([1, 2, 3].map(() => connectRawClient(address)));
    const silent = Array.from({ length: 10 }, () => new RawClient(address));
    await until(() => silent.filter(({ closed }) => closed).length === 6, 'four remain');
    expect(transport.counters()['refused.too-many-handshakes']).toBe(6);
    await expectPeerWelcome(address);
    await expectRefusal(address, 'too-many-connections');
  });

  test("frees a client's place after a clean close and after a reset", async () => {
    const endpoint = tcpEndpoint({ listen, clients: { connectionsMax: 2 } });
    await openTransport(endpoint, mode);
    const server = await serve(endpoint);
    for (let i = 0; i < 6; i++) {
      const { socket } = await connectRawClient(server.address);
      if (i % 2 === 0) socket.end();
      else socket.resetAndDestroy();
      await until(() => server.connections[i]?.isClosed === true, 'the connection is closed');
      expect(server.connections[i]?.error === undefined).toBe(i % 2 === 0);
    }
  });

  test('detects a client that has stopped answering', async () => {
    const endpoint = tcpEndpoint({ listen, clients: { deadAfterMs: 100 } });
    await openTransport(endpoint, mode);
    const server = await serve(endpoint);
    const client = await connectRawClient(server.address);
    await until(() => client.closed, 'the client is disconnected');
    expect(server.connections[0]?.error?.message).toMatch(/silent for 100 ms/);
  });
});

test('closes a connection that does not identify itself in time', async () => {
  const clock = new ManualClock();
  const endpoint = tcpEndpoint({ listen, handshakeTimeoutMs: 50 });
  const transport = await openTransport(endpoint, 'direct', createPortContext({ clock }));
  const client = new RawClient(transport.address);
  client.socket.write('RSL');
  await until(() => transport.counters()['accepts'] === 1, 'the connection is accepted');
  clock.advance(50);
  await until(() => client.closed, 'the connection is closed');
});

test('rejects unknown and invalid options', () => {
  const create = (options: object) => () =>
    tcpEndpoint({ listen, ...options } as TcpEndpointOptions);
  expect(create({ client: {} })).toThrow(/did you mean clients\?/);
  expect(create({ clients: { conectionsMax: 1 } })).toThrow(
    /clients.conectionsMax.*connectionsMax\?/,
  );
  expect(create({ clients: { connectionsMax: 0 } })).toThrow(/clients.connectionsMax: expected/);
  expect(create({ clients: null })).toThrow(/clients: expected an object/);
  expect(create({ listen: '0.0.0.0:0' })).toThrow(/tcpEndpoint\({ listen: '0.0.0.0:0', allowPl/);
});
