// A counter on three replicas in one process. Everything is in memory, so nothing is durable.
import assert from 'node:assert/strict';
import { startReplica } from '@rsl/core';
import { defineMachine } from '@rsl/machine';
import { memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';

const counter = defineMachine({
  state: () => ({ total: 0 }),
  commands: { add: (state, amount) => (state.total += amount) },
  queries: { total: (state) => state.total },
});

const network = new MemoryNetwork();
const members = [1, 2, 3].map((id) => ({ id, addresses: { memory: `replica-${id}` } }));

async function start({ id, addresses }) {
  const machine = counter.create();
  const replica = await startReplica({
    group: 'counter',
    self: id,
    stateMachine: machine,
    log: memoryLog(),
    transport: memoryTransport(network, addresses.memory),
  });
  return { replica, commands: machine.commands(replica), queries: machine.queries(replica) };
}

const [first, second, third] = await Promise.all(members.map(start));
await first.replica.bootstrap(members);

// Any replica accepts commands and forwards them to the leader.
assert.equal(await first.commands.add(5), 5);
assert.equal(await third.commands.add(2), 7);
assert.equal(await second.queries.total(), 7);

await Promise.all([first, second, third].map(({ replica }) => replica.close()));
