// The machine that every group runs.
import { defineMachine } from '@rsl/node';

export const counters = defineMachine({
  module: import.meta.url,
  state: () => ({ totals: new Map() }),
  commands: {
    increment({ totals }, key) {
      totals.set(key, (totals.get(key) ?? 0) + 1);
    },
  },
  queries: {
    total: ({ totals }, key) => totals.get(key) ?? 0,
    keyCount: ({ totals }) => totals.size,
  },
});
