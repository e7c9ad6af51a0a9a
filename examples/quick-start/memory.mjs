// Three replicas in one process. Everything is in memory, so nothing is durable.
import assert from 'node:assert/strict';
import { startReplica } from '@rsl/core';
import { memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { stock } from './stock.mjs';

const network = new MemoryNetwork();
const members = [1, 2, 3].map((id) => ({ id, addresses: { memory: `replica-${id}` } }));

async function start({ id, addresses }) {
  const machine = stock.create();
  const replica = await startReplica({
    group: 'stock',
    self: id,
    stateMachine: machine,
    log: memoryLog(),
    transport: memoryTransport(network, addresses.memory),
  });
  return { replica, commands: machine.commands(replica), queries: machine.queries(replica) };
}

const [first, second, third] = await Promise.all(members.map(start));
await first.replica.createGroup(members);

// Any replica accepts commands and forwards them to the leader.
await first.commands.add({ item: 'apple', count: 5 });
assert.equal(await third.commands.take('apple'), 4);
assert.equal(await second.queries.count('apple'), 4);

await Promise.all([first, second, third].map(({ replica }) => replica.close()));
