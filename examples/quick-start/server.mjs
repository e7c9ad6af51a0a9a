// server.mjs: one member of the group. The first argument is its ID.
import { startNode } from '@rsl/node';
import { stock } from './stock.mjs';

const id = Number(process.argv[2]);
const node = await startNode({
  machine: stock,
  id,
  members: { 1: '127.0.0.1:7001', 2: '127.0.0.1:7002', 3: '127.0.0.1:7003' },
  dataDir: `data/${id}`,
});
node.on('leading', () => console.log(`node ${id} is the leader`));
if (process.argv[3] === 'create-group') await node.createGroup(); // Only once for each group.
