// Composes the parts that `startNode` uses.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { configChange } from '@rsl/config-change';
import { startReplica } from '@rsl/core';
import { connectClient, machineCalls, serveClients } from '@rsl/client';
import { machineCodec } from '@rsl/machine';
import { fileLog } from '@rsl/log-file';
import { keepReleases } from '@rsl/releases';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import { tcpConnector, tcpEndpoint } from '@rsl/transport-tcp';
import { stock } from './stock.mjs';

const folder = mkdtempSync('data-files-');
const group = 'stock';
const address = '127.0.0.1:7101';
const { transport, clients } = tcpEndpoint({ listen: address });
const stateMachine = (await keepReleases(stock, { dataDir: folder })).create();

const replica = await startReplica({
  group,
  self: 1,
  stateMachine,
  log: fileLog(`${folder}/log`),
  transport,
  snapshots: snapshots({ store: fileSnapshots(`${folder}/snapshots`) }),
  configChange: configChange(),
});
await replica.createGroup([{ id: 1, addresses: { tcp: address, client: address } }]);
const server = await serveClients(replica, { listen: clients, stateMachine });

const connector = tcpConnector();
const client = connectClient({ group, addresses: [address], connector, codec: machineCodec() });
const { commands, queries } = machineCalls(client);
await commands.add({ item: 'apple', count: 1 });
assert.equal(await queries.count('apple'), 1);

await client.close();
await server.close();
await replica.close();
rmSync(folder, { recursive: true });
