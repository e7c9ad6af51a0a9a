// A state machine that works on bytes. A command is one byte, which is added to a total.
import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { startReplica } from '@rsl/core';
import { memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';

let total = 0;
const stateMachine = {
  execute(batch, results) {
    for (let i = 0; i < batch.count; i += 1) {
      // Any bytes can arrive, and an exception here would stop every replica.
      if (batch.end(i) - batch.start(i) === 1) total += batch.bytes[batch.start(i)];
      results.push(Buffer.from(`${total}`));
    }
  },
  save: () => [Buffer.from(`${total}`)],
  async load(chunks) {
    total = Number((await buffer(chunks)).toString());
  },
};

const replica = await startReplica({
  group: 'bytes',
  self: 1,
  stateMachine,
  log: memoryLog(),
  transport: memoryTransport(new MemoryNetwork(), 'replica-1'),
});
await replica.createGroup([{ id: 1, addresses: { memory: 'replica-1' } }]);

const result = await replica.propose(Uint8Array.of(5));
assert.equal(new TextDecoder().decode(result), '5');

// After the barrier, the local state reflects every acknowledged command.
await replica.barrier('linearizable');
assert.equal(total, 5);
await replica.close();
