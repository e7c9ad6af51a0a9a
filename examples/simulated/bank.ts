/** The machine under test: a bank whose total balance must never change. */
import { ApplicationError, defineMachine } from '@rsl/node';

export const accounts = ['anna', 'ben', 'cora'];

export const bank = defineMachine({
  state: () => ({ balances: new Map(accounts.map((name) => [name, 100])) }),
  commands: {
    transfer({ balances }, { from, to, amount }: { from: string; to: string; amount: number }) {
      const remaining = (balances.get(from) ?? 0) - amount;
      if (remaining < 0)
        throw new ApplicationError('insufficient-funds', `${from} cannot pay ${amount}`);
      balances.set(from, remaining);
      balances.set(to, (balances.get(to) ?? 0) + amount);
    },
  },
  queries: {
    balance: ({ balances }, name: string) => balances.get(name),
  },
});
