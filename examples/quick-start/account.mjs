// Rejects a command with an application error, and reads the replica's metrics.
import { ApplicationError, startReplica, typed } from '@rsl/core';
import { MemoryNetwork, memoryLog, memoryTransport } from '@rsl/core/testing';

let balance = 10;
const account = typed({
  execute({ withdraw }) {
    if (withdraw > balance) {
      const missing = withdraw - balance;
      throw new ApplicationError('insufficient-funds', `only ${balance} left`, { missing });
    }
    balance -= withdraw;
    return balance;
  },
  snapshot: () => balance,
  restore: (saved) => (balance = saved),
});

const replica = await startReplica({
  group: 'account',
  self: 1,
  stateMachine: account,
  log: memoryLog(),
  transport: memoryTransport(new MemoryNetwork(), 'replica-1'),
});
await replica.bootstrap([{ id: 1, addresses: { memory: 'replica-1' } }]);

console.log('balance after withdrawing 4:', await replica.propose({ withdraw: 4 }));
try {
  await replica.propose({ withdraw: 9 });
} catch ({ code, outcome, applicationCode, message, data }) {
  console.log('withdrawing 9 fails:', code, outcome, applicationCode, message, data);
}

const { executeUs, batchCommands } = replica.metrics({ reset: true });
console.log('batches:', batchCommands.count, 'execution time measured:', executeUs.p99 > 0);
await replica.close();
