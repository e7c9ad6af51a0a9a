// Follows the stream of executed slots to maintain a view of the counter outside the group.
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

const [first, second, third] = await Promise.all(members.map(startCounter));
await first.replica.bootstrap(members);

// Store the slot together with the data, as one database row would, so that the view can resume.
const view = { total: 0, slot: 0 };
async function followUntil(replica, targetTotal) {
  for await (const { slot, commands } of replica.executed({ from: view.slot + 1 })) {
    for (const amount of commands) view.total += amount;
    view.slot = slot;
    if (view.total >= targetTotal) return;
  }
}

await Promise.all([
  followUntil(second.replica, 12),
  first.replica.propose(5),
  third.replica.propose(7),
]);
console.log('followed replica 2:', view.total);

// Every replica yields the same stream, so the view can resume on any of them.
await second.replica.close();
await Promise.all([followUntil(third.replica, 13), first.replica.propose(1)]);
console.log('resumed on replica 3:', view.total);

// To build a new view, or after RSL_STREAM_BEHIND, copy the state and the slot that it reflects.
await first.replica.barrier('linearizable');
view.total = first.state.total;
view.slot = first.replica.executedThrough;
console.log('rebuilt from replica 1:', view.total);

await Promise.all([first.replica.close(), third.replica.close()]);
