/** Runs a node in a worker of `node:cluster`, and disconnects it. Takes its options as JSON. */
import cluster from 'node:cluster';
import { once } from 'node:events';
import { silentLogger } from '@rsl/core';
import { startNode } from '../../src/index.ts';

if (cluster.isPrimary) {
  const worker = cluster.fork();
  // Ends the worker too, even after it has disconnected.
  process.on('disconnect', () => worker.process.kill('SIGKILL'));
  worker.on('exit', () => process.exit());
  await once(worker, 'message');
  await once(worker.disconnect(), 'disconnect');
  process.send?.('disconnected');
} else {
  const machine = { execute: () => new Uint8Array(), save: function* () {}, load() {} };
  await startNode({ ...JSON.parse(process.argv[2] as string), machine, logger: silentLogger });
  process.send?.('started');
}
