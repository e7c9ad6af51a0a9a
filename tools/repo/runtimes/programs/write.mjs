// Fills several log files and saves a snapshot, then restarts and reads the state back.
import assert from 'node:assert/strict';
import { startNode } from '@rsl/node';
import { stock } from './stock.mjs';

const options = { ...JSON.parse(process.argv[2]), machine: stock };
const item = 'x'.repeat(50_000);
const first = await startNode(options);
await first.createGroup();
for (let i = 0; i < 20; i += 1) {
  await first.commands.add({ item, count: 1 });
  if (i === 5) await first.snapshots.saveNow();
}
await first.close();

const second = await startNode(options);
assert.equal(await second.queries.count(item), 20);
await second.close();
