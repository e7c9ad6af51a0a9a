// An external system uses fencing tokens to reject writes from a former leader.
import { EventEmitter, once } from 'node:events';
import { startReplica, typed } from '@rsl/core';
import { MemoryNetwork, memoryLog, memoryTransport } from '@rsl/core/testing';

const externalSystem = {
  highestToken: '',
  write(fencingToken, text) {
    if (fencingToken < this.highestToken) throw new Error('stale fencing token');
    this.highestToken = fencingToken;
    console.log(text);
  },
};

const network = new MemoryNetwork();
const members = [1, 2, 3].map((id) => ({ id, addresses: { memory: `replica-${id}` } }));
const elections = new EventEmitter();
const nextLeader = async () => (await once(elections, 'leader'))[0];

async function start({ id, addresses }) {
  const replica = await startReplica({
    group: 'fencing',
    self: id,
    stateMachine: typed({ execute: () => 0, snapshot: () => 0, restore: () => {} }),
    log: memoryLog(),
    transport: memoryTransport(network, addresses.memory),
  });
  // `recovered` fires on a new leader once it has executed everything from earlier leaders.
  replica.on('recovered', ({ fencingToken, signal }) => {
    elections.emit('leader', { replica, fencingToken, signal });
  });
  return replica;
}

const replicas = await Promise.all(members.map(start));
const [first] = await Promise.all([nextLeader(), replicas[0].bootstrap(members)]);
externalSystem.write(first.fencingToken, 'the first leader writes');

const [second] = await Promise.all([nextLeader(), first.replica.close()]);
console.log("the first leader's signal is aborted:", first.signal.aborted);
externalSystem.write(second.fencingToken, 'the second leader writes');

try {
  externalSystem.write(first.fencingToken, 'never printed');
} catch (error) {
  console.log('a late write by the first leader fails:', error.message);
}
await Promise.all(replicas.map((replica) => replica.close()));
