/** A machine with a large state. Its plain functions also serve a test as the model. */
import { createHash } from 'node:crypto';
import { defineMachine, timer } from '@rsl/node';

export interface Ledger {
  readonly accounts: Map<string, { owner: string; balance: number; entries?: number[] }>;
  paymentCount: number;
}

const accountCount = 200_000;
export const digestPartCount = 8;
/** One payment in this many schedules a timer, which no test lives to see. */
export const paymentsPerTimer = 10;

export const createLedger = (): Ledger => ({ accounts: new Map(), paymentCount: 0 });

export function openAccounts({ accounts }: Ledger): void {
  for (let n = 0; n < accountCount; n += 1)
    accounts.set(`a${n}`, { owner: `owner ${n} `.padEnd(200, '.'), balance: n });
}

/**
 * Changes two accounts that are far apart, so that an inconsistent snapshot shows. Either may be
 * deleted or created. Returns the payment's position in the order of execution, from 1.
 */
export function pay(ledger: Ledger, id: number): number {
  const { accounts } = ledger;
  for (const amount of [id, -id]) {
    const key = `a${(accountCount + ((amount * 7_919) % accountCount)) % accountCount}`;
    const account = accounts.get(key);
    if (account === undefined) accounts.set(key, { owner: 'new', balance: amount });
    else if (id % 5 === 0) accounts.delete(key);
    else account.entries = [...(account.entries ?? []), (account.balance += amount)];
  }
  return (ledger.paymentCount += 1);
}

/** Changes every account, and deletes one in seven. */
export function convertToCents({ accounts }: Ledger): void {
  for (const [key, account] of accounts) {
    if (account.balance % 7 === 0) accounts.delete(key);
    else Object.assign(account, { balance: 100 * account.balance, currency: 'EUR' });
  }
}

/** Covers one part of the accounts, including their order. A query of all would block for long. */
export function digestOf({ accounts, paymentCount }: Ledger, part: number): string {
  const hash = createHash('sha256');
  const length = Math.ceil(accounts.size / digestPartCount);
  for (const key of [...accounts.keys()].slice(part * length, (part + 1) * length))
    hash.update(JSON.stringify([key, accounts.get(key)]));
  return `${paymentCount} payments, ${accounts.size} accounts, ${hash.digest('hex')}`;
}

export const machine = defineMachine({
  module: import.meta.url,
  state: createLedger,
  timers: { remind: timer() },
  commands: {
    pay(ledger, id: number, { timers }) {
      const position = pay(ledger, id);
      if (position % paymentsPerTimer === 0) timers.after(86_400_000).remind();
      return position;
    },
    remind() {},
  },
  queries: { digest: digestOf, paymentCount: ({ paymentCount }) => paymentCount },
  migrate: {},
});
