/** The commands with which the conformance suite tests the machines in the pages and examples. */

/**
 * By the name of a machine's variable: the argument of each command in round `i`, counted from 1.
 * A machine executes the commands that it defines, in this order. A byte-level one gets `bytes`.
 */
export const samples: Readonly<Record<string, (i: number) => Record<string, unknown>>> = {
  accounts: (i) => ({
    add: { id: i, name: `name ${i}`, balance: 10 },
    transfer: { from: i, to: 1, amount: i },
  }),
  bank: (i) => ({
    open: `account ${i}`,
    payBen: i,
    deposit: { id: `account ${i}`, amount: BigInt(i) },
    transfer: { from: 'anna', to: 'ben', amount: i },
  }),
  billing: (i) => ({
    subscribe: { email: `user${i}@example.com`, price: i },
    charge: `user${i - 1}@example.com`,
  }),
  blocker: () => ({ block: 0 }),
  calendar: () => ({ start: 'Europe/Berlin', remind: 'Asia/Kathmandu' }),
  counter: (i) => ({ reset: undefined, add: i }),
  counters: (i) => ({ increment: `key ${i % 5}` }),
  jobQueue: (i) => ({
    put: `job ${i}`,
    claim: 1_000,
    acknowledge: { id: i, attempt: i % 2 },
    expire: i - 2,
  }),
  jobs: (i) => ({
    put: `job ${i}`,
    claim: 1_000,
    acknowledge: { id: i, attempt: i % 2 },
    expire: i - 2,
    takeFailed: undefined,
  }),
  leases: (i) => ({ acquire: `owner ${i}` }),
  locks: (i) => ({ request: `lock ${i % 3}` }),
  lockService: (i) => ({ acquire: `lock ${i}`, release: `lock ${i % 3}` }),
  machine: () => ({ add: 1 }),
  notebook: (i) => ({ append: `note ${i}` }),
  notes: (i) => ({ add: `note ${i}` }),
  orderBook: (i) => ({ order: `order ${i}` }),
  registry: (i) => ({ register: `worker ${i}` }),
  settings: (i) => ({ put: { key: `key ${i % 13}`, value: `value ${i}` } }),
  shop: (i) => ({
    add: { item: 'apple', count: 1 },
    reserve: { id: `${i}`, item: 'apple' },
    buy: { id: `${2 * Math.ceil(i / 2)}`, email: 'anna@example.com' },
    expire: `${i - 2}`,
  }),
  stateMachine: (i) => ({ bytes: Uint8Array.of(i) }),
  stock: (i) => ({ add: { item: `item ${i % 3}`, count: i }, take: `item ${i % 4}` }),
  store: (i) => ({ put: { key: `key ${i % 13}`, value: `value ${i}` } }),
  theater: (i) => {
    const token = `00000000-0000-4000-8000-${`${i}`.padStart(12, '0')}`;
    const book = { seat: 2 * Math.ceil(i / 2), token, email: 'anna@example.com' };
    return { hold: { seat: i, token, holdMs: 1_000 }, book, release: i - 2 };
  },
  tickets: () => ({ issue: undefined }),
  tracker: (i) => ({
    save: { id: i % 7, updatedAt: i % 5, assignee: `user ${i % 3}`, isOpen: true },
    remove: i % 11,
  }),
};

/** The names of the machines whose state is in SQLite. */
export const sqliteMachines = ['accounts', 'notes', 'settings'];

/** By file: the machine that demonstrates a bug, and must therefore fail the suite. */
export const brokenMachines: Readonly<Record<string, string>> = {
  'examples/simulated/bug.test.ts': 'tickets',
};
