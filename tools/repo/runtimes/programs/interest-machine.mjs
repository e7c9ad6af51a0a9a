// A machine whose results differ between Node and Bun.
import { defineMachine } from '@rsl/node';

export const machine = defineMachine({
  module: import.meta.url,
  state: () => ({ balances: [] }),
  commands: {
    deposit(state, amount) {
      const balance = amount * 1.05 ** 10;
      return { index: state.balances.push(balance) - 1, balance };
    },
  },
  queries: { balances: (state) => state.balances },
});
