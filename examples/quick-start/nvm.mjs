// A local node with a log for persistent memory. The log mode shows whether the file is on real
// persistent memory or falls back to fdatasync.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { nvmLog } from '@rsl/log-nvm';
import { startNode } from '@rsl/node';
import { stock } from './stock.mjs';

const folder = mkdtempSync('data-nvm-');
const node = await startNode({
  machine: stock,
  dataDir: `${folder}/data`, // Holds the snapshots and the copies of the code.
  log: nvmLog(`${folder}/stock.log`, { bytes: 32 * 1024 * 1024 }),
});
await node.commands.add({ item: 'apple', count: 5 });
assert.equal(await node.queries.count('apple'), 5);
console.log('log mode:', node.status().log.mode);
await node.close();
rmSync(folder, { recursive: true });
