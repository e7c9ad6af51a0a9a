/** Runs a node of the ledger. Its argument holds its options as JSON. */
import { subscribe } from 'node:diagnostics_channel';
import fs from 'node:fs';
import { startNode } from '@rsl/node';
import { machine } from './ledger.ts';

// If the file `pause` exists, block 16 MiB into the download of a snapshot. Continue once the test
// has deleted the file `paused`.
subscribe('rsl:snapshot', (message) => {
  const { bytes, kind } = message as { bytes: number; kind: string };
  if (kind !== 'copying' || bytes < 2 ** 24 || !fs.existsSync('pause')) return;
  fs.renameSync('pause', 'paused');
  while (fs.existsSync('paused')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
});
await startNode({ machine, ...JSON.parse(process.argv[2] ?? '') });
console.log(process.pid);
