// Sends votes over RDMA if this machine supports it, and everything else over TCP.
import assert from 'node:assert/strict';
import { lanes, startReplica } from '@rsl/core';
import { memoryLog } from '@rsl/testing';
import { probeRdma, rdma } from '@rsl/transport-rdma';
import { tcp } from '@rsl/transport-tcp';
import { stock } from './stock.mjs';

const addresses = { rdma: '10.9.0.1:7120', tcp: '127.0.0.1:7120' };
const votes = rdma({ listen: addresses.rdma, sharedKey: 'replace this with a shared secret' });
const bulk = tcp(addresses.tcp);
const probe = probeRdma({ listen: addresses.rdma });
if (!probe.ok) console.log('RDMA is unavailable, using only TCP:', probe.code);

const stateMachine = stock.create();
const replica = await startReplica({
  group: 'stock',
  self: 1,
  stateMachine,
  log: memoryLog(),
  transport: probe.ok ? lanes({ votes, bulk }) : bulk,
});
await replica.createGroup([{ id: 1, addresses }]);
await stateMachine.commands(replica).add({ item: 'apple', count: 5 });
assert.equal(await stateMachine.queries(replica).count('apple'), 5);
await replica.close();
