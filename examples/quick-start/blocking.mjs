// A command blocks the main thread for two seconds, far longer than the election timeout. The
// protocol runs on a worker thread, so the leader does not change. Logs go to `data-blocking`.
import { startReplica, typed } from '@rsl/core';
import { fileLog } from '@rsl/log-file';
import { tcp } from '@rsl/transport-tcp';

const members = [1, 2, 3].map((id) => ({ id, addresses: { tcp: `127.0.0.1:${7110 + id}` } }));
const blockThread = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

const replicas = await Promise.all(
  members.map(({ id, addresses }) =>
    startReplica({
      group: 'blocking',
      self: id,
      stateMachine: typed({ execute: blockThread, snapshot: () => null, restore: () => {} }),
      log: fileLog(`data-blocking/${id}`),
      transport: tcp(addresses.tcp),
      isolation: 'thread',
    }),
  ),
);
let elections = 0;
for (const replica of replicas) replica.on('leading', () => (elections += 1));

await replicas[0].bootstrap(members);
await replicas[0].propose(2_000);
await replicas[0].propose(0);
console.log('leaders elected:', elections);
await Promise.all(replicas.map((replica) => replica.close()));
