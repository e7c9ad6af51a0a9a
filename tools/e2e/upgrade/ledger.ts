/** Three releases of a small application that holds account balances, for the upgrade test. */
import { defineMachine } from '@rsl/machine';

interface Ledger {
  readonly balances: Map<string, number>;
}

const deposit = (ledger: Ledger, account: string): number => add(ledger, account, 1);
const queries = { state: (ledger: Ledger) => ({ ...ledger, balances: [...ledger.balances] }) };
const withTransfers = {
  state: () => ({ balances: new Map<string, number>(), transfers: 0 }),
  commands: {
    deposit,
    /** Moves the whole balance of one account to another. */
    transfer(ledger: Ledger & { transfers: number }, { from, to }: { from: string; to: string }) {
      const amount = ledger.balances.get(from) ?? 0;
      ledger.balances.delete(from);
      ledger.transfers += 1;
      return add(ledger, to, amount);
    },
  },
};

export const releases = {
  first: defineMachine({
    module: import.meta.url,
    state: (): Ledger => ({ balances: new Map() }),
    commands: { deposit },
    queries,
  }),
  /** Adds a command and a field. */
  extended: defineMachine({ module: import.meta.url, ...withTransfers, queries }),
  /** Cannot be rolled back. */
  migrated: defineMachine({
    module: import.meta.url,
    ...withTransfers,
    queries,
    migrate: { 2: (ledger) => void add(ledger, 'gift', 100) },
  }),
};

function add({ balances }: Ledger, account: string, amount: number): number {
  const balance = (balances.get(account) ?? 0) + amount;
  balances.set(account, balance);
  return balance;
}
