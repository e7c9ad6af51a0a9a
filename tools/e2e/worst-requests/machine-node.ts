/** One node of `MachineGroup`. Its argument is the JSON of its options for `startNode`. */
import { defineMachine, startNode } from '@rsl/node';
import { z } from 'zod';

const row = z.object(Object.fromEntries('abcdefghij'.split('').map((name) => [name, z.string()])));

const machine = defineMachine({
  state: () => ({ calls: 0 }),
  schemas: {
    takeAny: z.unknown(),
    takeStrict: z.strictObject({}),
    takeRows: z.array(row),
    takeRecords: z.array(z.record(z.string(), z.number())),
  },
  commands: {
    take: (state) => (state.calls += 1),
    takeStrict: (state) => (state.calls += 1),
    takeAny: (state) => (state.calls += 1),
    takeRows: (state) => (state.calls += 1),
    takeRecords: (state) => (state.calls += 1),
  },
  queries: {
    take: (state) => state.calls,
    /** Stands for a query that scans a large state. */
    scan() {
      let sum = 0;
      for (let i = 0; i < 2_000_000; i += 1) sum += i % 7;
      return sum;
    },
  },
});

const options = JSON.parse(process.argv[2] as string) as {
  id: number;
  members: Record<number, string>;
  dataDir: string;
};
const node = await startNode({ machine, ...options });
process.on('disconnect', () => process.exit());
if (options.id === 1) await node.createGroup({ timeoutMs: 60_000 });
