/** The machine of `MachineGroup`. */
import { defineMachine } from '@rsl/node';
import { z } from 'zod';

const row = z.object(Object.fromEntries('abcdefghij'.split('').map((name) => [name, z.string()])));

export const machine = defineMachine({
  module: import.meta.url,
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
