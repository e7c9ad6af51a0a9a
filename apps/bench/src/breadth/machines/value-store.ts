/** A machine that keeps one value. */
import { defineMachine } from '@rsl/machine';
import { z } from 'zod';

export const rowsSchema = z.array(
  z.strictObject({
    id: z.int(),
    name: z.string().max(100),
    city: z.string(),
    total: z.number(),
    open: z.boolean(),
  }),
);

export const valueStore = defineMachine({
  module: import.meta.url,
  state: () => ({ kept: null as unknown }),
  schemas: { keepRows: rowsSchema },
  commands: {
    keep(state, value: unknown) {
      state.kept = value;
    },
    keepRows(state, rows) {
      state.kept = rows;
    },
    count: (_state, rows: unknown[]) => rows.length,
    echo: (_state, value: unknown) => value,
  },
  queries: { kept: (state) => state.kept },
});
