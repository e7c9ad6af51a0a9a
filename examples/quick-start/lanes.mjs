// Sends votes over RDMA if this machine supports it, and everything else over TCP.
import { lanes, startReplica, typed } from '@rsl/core';
import { memoryLog } from '@rsl/core/testing';
import { probeRdma, rdma } from '@rsl/transport-rdma';
import { tcp } from '@rsl/transport-tcp';

const addresses = { rdma: '10.9.0.1:7120', tcp: '127.0.0.1:7120' };
const votes = rdma({ listen: addresses.rdma, sharedKey: 'replace this with a shared secret' });
const bulk = tcp(addresses.tcp);
const probe = probeRdma({ listen: addresses.rdma });
if (!probe.ok) console.log('RDMA is unavailable, using only TCP:', probe.code);

let total = 0;
const replica = await startReplica({
  group: 'counter',
  self: 1,
  stateMachine: typed({
    execute: (amount) => (total += amount),
    snapshot: () => total,
    restore: (saved) => (total = saved),
  }),
  log: memoryLog(),
  transport: probe.ok ? lanes({ votes, bulk }) : bulk,
});
await replica.bootstrap([{ id: 1, addresses }]);
console.log('total:', await replica.propose(5));
await replica.close();
