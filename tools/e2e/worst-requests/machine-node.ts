/** One node of `MachineGroup`. Its argument is the JSON of its options for `startNode`. */
import { startNode } from '@rsl/node';
import { machine } from './machine.ts';

const options = JSON.parse(process.argv[2] as string) as {
  id: number;
  members: Record<number, string>;
  dataDir: string;
};
const node = await startNode({ machine, ...options });
process.on('disconnect', () => process.exit());
if (options.id === 1) await node.createGroup({ timeoutMs: 60_000 });
