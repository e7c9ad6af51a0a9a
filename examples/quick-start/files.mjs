// The same counter with log files and TCP. Run it twice: the second run continues from the first.
import { startReplica, typed } from '@rsl/core';
import { fileLog } from '@rsl/log-file';
import { tcp } from '@rsl/transport-tcp';

const members = [1, 2, 3].map((id) => ({ id, addresses: { tcp: `127.0.0.1:${7100 + id}` } }));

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
    log: fileLog(`data-quick-start/${id}`),
    transport: tcp(addresses.tcp),
  });
  return { replica, state };
}

const nodes = await Promise.all(members.map(startCounter));
const [first, second, third] = nodes;
console.log('bootstrap on replica 1:', await first.replica.bootstrap(members));
console.log('replica 1 adds 5:', await first.replica.propose(5));
console.log('replica 3 adds 2:', await third.replica.propose(2));
await second.replica.barrier('linearizable');
console.log('replica 2 reads its local state:', second.state.total);

await Promise.all(nodes.map(({ replica }) => replica.close()));
