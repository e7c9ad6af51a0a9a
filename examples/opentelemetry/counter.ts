/** The machine whose calls are traced. */
import { ApplicationError, defineMachine } from '@rsl/node';

export const counter = defineMachine({
  module: import.meta.url,
  state: () => ({ total: 0 }),
  commands: {
    add(state, amount: number) {
      if (amount < 0) throw new ApplicationError('negative', `cannot add ${amount}`);
      return (state.total += amount);
    },
  },
  queries: { total: (state) => state.total },
});
