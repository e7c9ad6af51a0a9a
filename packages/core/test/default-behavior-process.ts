/** A program without a logger that runs one replica. Its argument selects what goes wrong. */
import { once } from 'node:events';
import { startReplica, stderrLogger } from '@rsl/core';
import { serveClients } from '@rsl/client';
import { DigestMachine, MemoryClientNetwork } from '@rsl/testing';
import { singleNodeLog, singleNodeTransport } from './worker/single-node-ports.ts';

const scenario = process.argv[2];
const stateMachine = new DigestMachine();
if (scenario === 'unhandled' || scenario === 'handled') {
  stateMachine.execute = () => {
    throw new Error('injected failure');
  };
}
const never = 2 ** 30;
const replica = await startReplica({
  group: 'single',
  self: 1,
  stateMachine,
  log: singleNodeLog(),
  transport: singleNodeTransport(),
  slow: { appendMs: never, executeMs: never, turnMs: never }, // The test machine may be busy.
});
await serveClients(replica, { listen: new MemoryClientNetwork().listener('clients') });
if (scenario === 'handled') replica.on('error', ({ code }) => console.log(code));
const leading = once(replica, 'leading');
await replica.createGroup([{ id: 1, addresses: { memory: 'nowhere' } }]);
await leading;
for (let i = 0; scenario === 'closed-stderr' && i < 4; i += 1) {
  stderrLogger.warn({}, 'first');
  stderrLogger.warn({}, 'second');
  await replica.propose(Uint8Array.of(i));
}
await replica.propose(Uint8Array.of(1)).catch(() => {});
await replica[Symbol.asyncDispose]();
