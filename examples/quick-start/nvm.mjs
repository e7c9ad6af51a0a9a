// A single replica with a log for persistent memory. The log mode shows whether the file is on
// real persistent memory or falls back to msync.
import { startReplica, typed } from '@rsl/core';
import { nvmLog } from '@rsl/log-nvm';
import { tcp } from '@rsl/transport-tcp';

let total = 0;
const replica = await startReplica({
  group: 'counter',
  self: 1,
  stateMachine: typed({
    execute: (amount) => (total += amount),
    snapshot: () => total,
    restore: (saved) => (total = saved),
  }),
  log: nvmLog('counter.log', { bytes: 32 * 1024 * 1024 }),
  transport: tcp('127.0.0.1:7110'),
});
await replica.bootstrap([{ id: 1, addresses: { tcp: '127.0.0.1:7110' } }]);
console.log('total:', await replica.propose(5));
console.log('log mode:', replica.status().log.mode);
await replica.close();
