/** The state machine for `rsl-bench --api typed --load transfers`. */
import { defineMachine } from '@rsl/machine';

interface Account {
  readonly id: string;
  /** May be negative, so that the final balances do not depend on the order of the transfers. */
  balance: number;
}

export const accountCount = 100_000;
export const accountsPerQuery = 10_000;

export const idOf = (n: number): string => `account-${n}`;

function createAccounts(): Map<string, Account> {
  const ids = Array.from({ length: accountCount }, (_, n) => idOf(n));
  return new Map(ids.map((id) => [id, { id, balance: 0 }]));
}

export const bank = defineMachine({
  module: import.meta.url,
  state: () => ({ accounts: createAccounts() }),
  commands: {
    transfer({ accounts }, { from, to, amount }: { from: string; to: string; amount: number }) {
      const payer = accounts.get(from) as Account;
      const payee = accounts.get(to) as Account;
      payer.balance -= amount;
      payee.balance += amount;
      return payer.balance;
    },
  },
  queries: {
    balance: ({ accounts }, id: string) => accounts.get(id)?.balance ?? 0,
    balancesFrom: ({ accounts }, first: number) =>
      Array.from({ length: accountsPerQuery }, (_, i) => accounts.get(idOf(first + i))?.balance),
  },
});
