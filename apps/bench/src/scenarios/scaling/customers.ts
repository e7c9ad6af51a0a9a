/**
 * The state machine of `bench scaling`: customer records in a `Map`. Records and
 * purchases are derived from their sequence numbers, so the expected state can be recomputed.
 */
import { defineMachine } from '@rsl/machine';

/** The approximate size of a record and its key in a snapshot. */
export const customerBytes = 500;

interface Purchases {
  balance: number;
  /** The sequence numbers of the customer's latest purchases. A small entry has none. */
  readonly recent?: number[];
}

interface Customer extends Purchases {
  readonly name: string;
  readonly email: string;
  readonly address: { readonly street: string; readonly city: string; readonly postcode: number };
  readonly createdAtMs: number;
  readonly notes: string;
}

const recentMax = 3;
const letters = Buffer.from(
  Array.from({ length: 65_536 }, (_, i) => 97 + (((i * i) % 8_191) % 26)),
);

/** Returns a string with its own memory, like one that was decoded from a command's argument. */
function textOf(n: number, length: number): string {
  const start = (n * length) % (letters.length - length);
  return letters.toString('latin1', start, start + length);
}

const idOf = (n: number): string => `c-${n}`;

const notesOf = (n: number): string => textOf(n, 270 + (n % 200));

const createCustomer = (n: number): Customer => ({
  name: textOf(n, 18),
  email: textOf(n, 26),
  address: { street: textOf(n, 28), city: textOf(n, 12), postcode: n % 100_000 },
  createdAtMs: 1.7e12 + n,
  notes: notesOf(n),
  balance: 0,
  recent: [],
});

/** Avoids `createCustomer`, whose objects V8 has learned to allocate in the old generation. */
const hasProfileOf = (n: number, { address, createdAtMs, email, name, notes }: Customer) =>
  name === textOf(n, 18) &&
  email === textOf(n, 26) &&
  address.street === textOf(n, 28) &&
  address.city === textOf(n, 12) &&
  address.postcode === n % 100_000 &&
  createdAtMs === 1.7e12 + n &&
  notes === notesOf(n);

/** The stride is a prime, so `size` consecutive purchases go to `size` different customers. */
const buyerOf = (purchase: number, size: number): number => (purchase * 7_919) % size;

function applyPurchase(customer: Purchases, purchase: number): void {
  customer.balance += 1 + (purchase % 100);
  const { recent } = customer;
  if (recent !== undefined && recent.push(purchase) > recentMax) recent.shift();
}

const haveEqualPurchases = (a: Purchases, b: Purchases): boolean =>
  a.balance === b.balance && a.recent?.join() === b.recent?.join();

export const shop = defineMachine({
  module: import.meta.url,
  state: () => ({ purchaseCount: 0, isSmall: false, customers: new Map<string, Purchases>() }),
  commands: {
    /** With `isSmall`, a record has only a balance. All calls must pass the same value. */
    addCustomers(state, { count, isSmall }: { count: number; isSmall: boolean }) {
      const { customers } = state;
      state.isSmall = isSmall;
      for (let i = 0; i < count; i += 1) {
        const n = customers.size;
        customers.set(idOf(n), isSmall ? { balance: 0 } : createCustomer(n));
      }
    },
    purchase(state) {
      const { customers, purchaseCount } = state;
      const buyer = customers.get(idOf(buyerOf(purchaseCount, customers.size)));
      applyPurchase(buyer as Purchases, purchaseCount);
      state.purchaseCount += 1;
    },
  },
  queries: {
    counts: ({ customers, purchaseCount }) => ({ customerCount: customers.size, purchaseCount }),
    /**
     * Checks the buyers of a range of purchases. If a snapshot wrongly includes a change that was
     * made after its slot, the log applies that change again, and the record counts as wrong.
     */
    countWrong(state, { from, before }: { from: number; before: number }) {
      const { customers, isSmall, purchaseCount } = state;
      let wrongCount = 0;
      for (let first = from; first < before; first += 1) {
        const n = buyerOf(first, customers.size);
        const expected: Purchases = isSmall ? { balance: 0 } : { balance: 0, recent: [] };
        for (let purchase = first; purchase < purchaseCount; purchase += customers.size)
          applyPurchase(expected, purchase);
        const actual = customers.get(idOf(n));
        const isRight =
          actual &&
          (isSmall || hasProfileOf(n, actual as Customer)) &&
          haveEqualPurchases(actual, expected);
        if (isRight !== true) wrongCount += 1;
      }
      return wrongCount;
    },
  },
});
