/**
 * Two releases of the machine that the suite mirrors. Its calls move rows, change shared objects,
 * set timers, and fail halfway. The balances always add up to zero.
 */
import { ApplicationError, defineMachine, timer } from '@rsl/node';

interface Account {
  balance: number;
  /** Is shared with other accounts, and with `plans`. */
  readonly plan: { uses: number };
  currency?: string;
}

export interface Bank {
  accounts: Map<string, Account>;
  closed: Map<string, Account>;
  plans: Record<string, Account['plan']>;
  frozen: Set<string>;
  recent: string[];
  transfers: number;
}

const state = (): Bank => ({
  accounts: new Map(),
  closed: new Map(),
  plans: {},
  frozen: new Set(),
  recent: [],
  transfers: 0,
});

/** Opens the account if needed, or moves it back from `closed`. */
function accountOf({ accounts, closed, plans }: Bank, id: string): Account {
  const plan = (plans[`plan ${Number(id) % 50}`] ??= { uses: 0 });
  if (!accounts.has(id)) accounts.set(id, closed.get(id) ?? { balance: 0, plan });
  closed.delete(id);
  return accounts.get(id) as Account;
}

const define = (migrate: Record<number, (bank: Bank) => void>) =>
  defineMachine({
    module: import.meta.url,
    state,
    migrate,
    timers: { thaw: timer<string>() },
    commands: {
      transfer(bank, [from, to, amount]: [string, string, number]) {
        accountOf(bank, from).balance -= amount;
        if (bank.frozen.has(from)) throw new ApplicationError('frozen', `${from} is frozen`);
        accountOf(bank, to).balance += amount;
        bank.transfers += 1;
        if (bank.recent.push(`${from}\0'${to}`) > 8) bank.recent.splice(0, 4);
      },
      usePlan(bank, id: string) {
        accountOf(bank, id).plan.uses += 1;
        bank.recent.pop();
      },
      close(bank, id: string) {
        bank.closed.set(id, accountOf(bank, id));
        bank.accounts.delete(id);
      },
      freeze({ frozen }, id: string, { timers }) {
        frozen.add(id);
        timers.after(1_000).thaw(id);
      },
      thaw: ({ frozen }, id: string) => void frozen.delete(id),
    },
    queries: { all: (bank) => bank },
  });

export const releases = {
  first: define({}),
  migrated: define({
    2({ accounts }) {
      for (const account of accounts.values()) account.currency = 'EUR';
    },
  }),
};
