// A counter on three replicas in one process. Everything is in memory, so nothing is durable.
import { startReplica, typed } from '@rsl/core';
import { MemoryNetwork, memoryLog, memoryTransport } from '@rsl/core/testing';

const network = new MemoryNetwork();
const members = [1, 2, 3].map((id) => ({ id, addresses: { memory: `replica-${id}` } }));

async function startCounter({ id, addresses }) {
  const state = { total: 0 };
  const replica = await startReplica({
    group: 'counter',
    self: id,
    stateMachine: typed({
      execute: (amount) => (state.total += amount),
      snapshot: () => state.total,
      restore: (total) => (state.total = total),
    }),
    log: memoryLog(),
    transport: memoryTransport(network, addresses.memory),
  });
  return { replica, state };
}

const nodes = await Promise.all(members.map(startCounter));
const [first, second, third] = nodes;
console.log('bootstrap on replica 1:', await first.replica.bootstrap(members));

// Any replica accepts commands and forwards them to the leader.
console.log('replica 1 adds 5:', await first.replica.propose(5));
console.log('replica 3 adds 2:', await third.replica.propose(2));

// After the barrier, the local state reflects every acknowledged command.
await second.replica.barrier('linearizable');
console.log('replica 2 reads its local state:', second.state.total);

await Promise.all(nodes.map(({ replica }) => replica.close()));
