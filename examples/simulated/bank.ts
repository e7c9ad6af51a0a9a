/** The state machine under test: a bank whose total balance must never change. */
import { ApplicationError, typed } from '@rsl/core';

export interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

export const accounts = ['anna', 'ben', 'cora'];
export const total = 300;

/** Each command transfers money between two accounts and returns the sender's new balance. */
export function createBank() {
  let balances = new Map(accounts.map((name) => [name, total / accounts.length]));
  return typed<Transfer, number, [string, number][]>({
    execute({ amount, from, to }) {
      const newBalance = (balances.get(from) ?? 0) - amount;
      // Validate before changing any state, because throwing does not roll changes back.
      if (newBalance < 0)
        throw new ApplicationError('insufficient-funds', `${from} cannot pay ${amount}`);
      balances.set(from, newBalance);
      balances.set(to, (balances.get(to) ?? 0) + amount);
      return newBalance;
    },
    snapshot: () => [...balances],
    restore: (saved) => {
      balances = new Map(saved);
    },
  });
}
