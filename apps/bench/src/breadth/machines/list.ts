/** A machine with an array of rows, whose first row changes. */
import { defineMachine } from '@rsl/machine';
import { makeRow, type Range, type Row } from './rows.ts';

export const list = defineMachine({
  module: import.meta.url,
  state: () => ({ rows: [] as Row[] }),
  commands: {
    fill({ rows }, { before, from }: Range) {
      for (let id = from; id < before; id += 1) rows.push(makeRow(id));
    },
    increaseFirst: ({ rows }) => ((rows[0] as Row).total += 1),
  },
  queries: { first: ({ rows }, count: number) => rows.slice(0, count) },
});
