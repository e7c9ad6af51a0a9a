/** Starts a replica from a worker thread. Its engine thread increments a shared counter. */
import { setEnvironmentData, workerData } from 'node:worker_threads';
import { startReplica } from '@rsl/core';
import { DigestMachine } from '@rsl/testing';
import { singleNodeLog } from './single-node-ports.ts';

setEnvironmentData('ticks', workerData);
const module = new URL('./ticking-transport.ts', import.meta.url).href;
const remote = { module, name: 'tickingTransport', options: undefined };
await startReplica({
  group: 'single',
  self: 1,
  isolation: 'thread',
  stateMachine: new DigestMachine(),
  log: singleNodeLog(),
  transport: { open: () => Promise.reject(new Error('must be opened remotely')), remote },
});
