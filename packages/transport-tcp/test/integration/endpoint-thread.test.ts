/** A replica whose shared port is on a real worker thread. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { type Factory, lanes, silentLogger, startReplica } from '@rsl/core';
import { connectClient, serveClients } from '@rsl/client';
import type { Transport } from '@rsl/core/protocol';
import { DigestMachine } from '@rsl/testing';
import { encodeHandshake } from '@rsl/peering';
import { afterEach, expect, test } from 'vitest';
import { tcp, tcpConnector, tcpEndpoint } from '../../src/index.ts';
import { rawClientHello } from '../client-helpers.ts';
import { closeAfterTest, closeEndpoints } from '../endpoint-helpers.ts';
import { workerLog } from '../fixtures/worker-log.ts';
import { rawPeerHello, until } from '../peer-helpers.ts';

afterEach(closeEndpoints);

const start = async (transport: Factory<Transport>) =>
  closeAfterTest(
    await startReplica({
      group: 'shared',
      self: 1,
      isolation: 'thread',
      stateMachine: new DigestMachine(),
      log: workerLog(),
      logger: silentLogger,
      transport,
    }),
  );

test('serves clients, alone and then as a lane, with the same pair of factories', async () => {
  const { transport, clients } = tcpEndpoint('127.0.0.1:0');
  for (const factory of [transport, lanes({ votes: tcp('127.0.0.1:0'), bulk: transport })]) {
    const replica = await start(factory);
    const { address } = await serveClients(replica, { listen: clients });
    await replica.createGroup([{ id: 1, addresses: { tcp: address, client: address } }]);
    const connector = tcpConnector();
    const client = connectClient({ group: 'shared', addresses: [address], connector });
    const sizes = [1, 500_000, 10, 500_000];
    await Promise.all(sizes.map((size) => client.propose(new Uint8Array(size))));
    expect(connector.counters()['dials']).toBe(1);
    await client.close();
    await replica.close();
  }
});

/** Sends the hellos of three clients. After the third is refused, sends the hello of a peer. */
const dialerSource = `
  const { port, clientHello, peerHello, replyKind } = require('node:worker_threads').workerData;
  const dial = (hello) => new Promise((resolve) => {
    const socket = require('node:net').connect(port, '127.0.0.1').once('data', resolve);
    socket.on('error', () => {}).write(hello);
  });
  Promise.race([1, 2, 3].map(() => dial(clientHello))).then(() => dial(peerHello)).then((reply) => {
    Atomics.store(replyKind, 0, reply[4]);
    Atomics.notify(replyKind, 0);
  });`;

test('welcomes a peer while clients wait for a blocked application thread', async () => {
  const endpoint = tcpEndpoint({ listen: '127.0.0.1:0', clients: { connectionsMax: 2 } });
  const replica = await start(endpoint.transport);
  const { address } = await serveClients(replica, { listen: endpoint.clients });
  const replyKind = new Int32Array(new SharedArrayBuffer(4));
  const port = Number(address.split(':')[1]);
  const peerHello = encodeHandshake(rawPeerHello);
  const workerData = { port, clientHello: rawClientHello, peerHello, replyKind };
  const worker = new Worker(dialerSource, { eval: true, execArgv: [], workerData });
  closeAfterTest({ close: () => worker.terminate() });
  await once(worker, 'online');
  Atomics.wait(replyKind, 0, 0, 60_000); // The limit only detects a hang.
  const welcome = 2;
  expect(replyKind[0]).toBe(welcome);
});

test("calls that time out report each lane's last error", async () => {
  const replica = await start(lanes({ votes: tcp('127.0.0.1:0'), bulk: tcp('127.0.0.1:0') }));
  const members = [1, 2].map((id) => ({ id, addresses: { tcp: `127.0.0.1:${id}` } }));
  await expect(replica.createGroup(members, { timeoutMs: 1 })).rejects.toThrow(/replica 2 at/);
  await until(() => replica.status().peers[0]?.lastError?.includes(';') === true, 'both fail');
  const report = /has no group yet.*127.0.0.1:2: votes lane: connection refused.*; bulk lane/s;
  await expect(replica.propose(Uint8Array.of(1), { timeoutMs: 1 })).rejects.toThrow(report);
  await expect(replica.barrier('linearizable', { timeoutMs: 1 })).rejects.toThrow(report);
});
