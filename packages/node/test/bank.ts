/** The machine that the tests run. */
import { ApplicationError } from '@rsl/core';
import { defineMachine } from '@rsl/machine';

export interface Account {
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
      account.balance += amount;
      return account.balance;
    },
    tag(state, { id, tag }: { id: string; tag: string }) {
      state.accounts.get(id)?.tags.add(tag);
    },
    session: (_state, _args: undefined, { session }) => session,
  },
  queries: {
    balance: (state, id: string) => state.accounts.get(id)?.balance,
    account: (state, id: string) => state.accounts.get(id),
  },
});
