/** The state machine for `rsl-bench --api typed`. */
import { defineMachine } from '@rsl/machine';

export const ledger = defineMachine({
  module: import.meta.url,
  state: () => ({ balances: new Map<string, number>() }),
  commands: {
    deposit({ balances }, { id, amount }: { id: string; amount: number }) {
      const balance = (balances.get(id) ?? 0) + amount;
      balances.set(id, balance);
      return balance;
    },
  },
  queries: {
    balance: ({ balances }, id: string) => balances.get(id) ?? 0,
    balances: ({ balances }) => balances,
  },
});
