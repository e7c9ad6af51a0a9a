/** Two releases of a small application that holds account balances, for the upgrade test. */
import { defineMachine } from '@rsl/machine';

interface Ledger {
  readonly balances: Map<string, number>;
  /** The number of transfers. It exists from version 2 on. */
  transfers?: number;
}

const state = (): Ledger => ({ balances: new Map() });
const deposit = (ledger: Ledger, account: string): number => add(ledger, account, 1);

export const ledgerV1 = defineMachine({ state, commands: { deposit } });

/** Adds a command, and a counter that needs a migration. */
export const ledgerV2 = defineMachine({
  version: 2,
  state,
  commands: {
    deposit,
    /** Moves the whole balance of one account to another. */
    transfer(ledger, { from, to }: { from: string; to: string }) {
      const amount = ledger.balances.get(from) ?? 0;
      ledger.balances.delete(from);
      ledger.transfers = (ledger.transfers as number) + 1;
      return add(ledger, to, amount);
    },
  },
  migrate: {
    2(ledger) {
      ledger.transfers = 0;
    },
  },
});

function add({ balances }: Ledger, account: string, amount: number): number {
  const balance = (balances.get(account) ?? 0) + amount;
  balances.set(account, balance);
  return balance;
}
