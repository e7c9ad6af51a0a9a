/**
 * One node of a machine whose state can be made to grow, as a process. It takes its options as
 * JSON, and answers each line `[instruction, argument]` on stdin with one line on stdout.
 */
import { createInterface } from 'node:readline';
import { startNode } from '../src/index.ts';
import { fill, type Load, store } from './filling.ts';

const node = await startNode<typeof store>({
  ...JSON.parse(process.argv[2] ?? ''),
  machine: store,
});

const instructions: Record<string, (load: Load) => unknown> = {
  create: () => node.createGroup(),
  fill: (load) => fill(node.commands, load),
  count: () => node.queries.count(undefined, { timeoutMs: 60_000 }),
  alarms: () => node.status().alarms.filter(({ kind }) => kind === 'heap-full'),
  save: async () => (await node.snapshots.saveNow()) !== undefined,
};

for await (const line of createInterface(process.stdin)) {
  const [name, load] = JSON.parse(line) as [string, Load];
  console.log(JSON.stringify((await instructions[name]?.(load)) ?? null));
}
await node.close();
