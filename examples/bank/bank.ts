/** The machine. Servers share this file, and clients need only its type. */
import { ApplicationError, defineMachine } from '@rsl/node';

interface Account {
  balance: bigint;
  readonly tags: Set<string>;
  readonly openedAt: Date;
}

export const bank = defineMachine({
  module: import.meta.url,
  state: () => ({ accounts: new Map<string, Account>() }),
  commands: {
    open(state, id: string, { now }) {
      state.accounts.set(id, { balance: 0n, tags: new Set(), openedAt: now });
    },
    deposit(state, { id, amount }: { id: string; amount: bigint }) {
      const account = state.accounts.get(id);
      if (!account) throw new ApplicationError('no-such-account', `no account ${id}`);
      return (account.balance += amount);
    },
  },
  queries: {
    balance: (state, id: string) => state.accounts.get(id)?.balance,
  },
});
