// Composes the parts that `startNode` uses. Each run continues from the previous one.
import assert from 'node:assert/strict';
import { configChange } from '@rsl/config-change';
import { startReplica } from '@rsl/core';
import { connectClient, machineCalls, machineCodec, serveClients } from '@rsl/core/client';
import { fileLog } from '@rsl/log-file';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import { tcpConnector, tcpEndpoint } from '@rsl/transport-tcp';
import { stock } from './stock.mjs';

const group = 'stock';
const address = '127.0.0.1:7101';
const { transport, clients } = tcpEndpoint({ listen: address });
const stateMachine = stock.create();

const replica = await startReplica({
  group,
  self: 1,
  stateMachine,
  log: fileLog('data-files/log'),
  transport,
  layers: [snapshots({ store: fileSnapshots('data-files/snapshots') }), configChange()],
});
await replica.bootstrap([{ id: 1, addresses: { tcp: address, client: address } }]);
const server = await serveClients(replica, { listen: clients, stateMachine });

const connector = tcpConnector();
const client = connectClient({ group, addresses: [address], connector, codec: machineCodec() });
const { commands, queries } = machineCalls(client);
const before = await queries.count('apple');
await commands.add({ item: 'apple', count: 1 });
assert.equal(await queries.count('apple'), before + 1);
console.log('apples:', before + 1);

await client.close();
await server.close();
await replica.close();
