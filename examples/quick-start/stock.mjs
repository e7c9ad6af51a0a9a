// stock.mjs: the state, and the functions that change and read it.
import { ApplicationError, defineMachine } from '@rsl/node';

export const stock = defineMachine({
  module: import.meta.url,
  state: () => ({ counts: new Map() }),
  commands: {
    add({ counts }, { item, count }) {
      counts.set(item, (counts.get(item) ?? 0) + count);
    },
    take({ counts }, item) {
      const count = counts.get(item) ?? 0;
      if (count === 0) throw new ApplicationError('sold-out', `there is no ${item} left`);
      counts.set(item, count - 1);
      return count - 1;
    },
  },
  queries: {
    count: ({ counts }, item) => counts.get(item) ?? 0,
  },
});
