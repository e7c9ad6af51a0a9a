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
    deposit: { id: `account ${i}`, amount: BigInt(i) },
    transfer: { from: 'anna', to: 'ben', amount: i },
  }),
  blocker: () => ({ block: 0 }),
  counter: (i) => ({ reset: undefined, add: i }),
  counters: (i) => ({ increment: `key ${i % 5}` }),
  deployed: (i) => ({ add: i }),
  holds: (i) => ({ hold: `seat ${i % 5}`, release: `seat ${i % 3}` }),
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
  ledger: (i) => ({ open: `account ${i}` }),
  locks: (i) => ({ request: `lock ${i % 3}` }),
  lockService: (i) => ({ acquire: `lock ${i}`, release: `lock ${i % 3}` }),
  machine: () => ({ add: 1 }),
  next: (i) => ({ add: i }),
  notebook: (i) => ({ append: `note ${i}` }),
  notes: (i) => ({ add: `note ${i}` }),
  registry: (i) => ({ register: `worker ${i}` }),
  reminder: (i) => ({ remindInAnHour: `text ${i}`, remindNow: `text ${i}` }),
  scores: (i) => ({ score: `team ${i % 3}` }),
  settings: (i) => ({ put: { key: `key ${i % 13}`, value: `value ${i}` } }),
  signups: (i) => ({ signUp: `user ${i % 5}`, confirm: `user ${i % 3}` }),
  stateMachine: (i) => ({ bytes: Uint8Array.of(i) }),
  stock: (i) => ({ add: { item: `item ${i % 3}`, count: i }, take: `item ${i % 4}` }),
  store: (i) => ({ put: { key: `key ${i % 13}`, value: `value ${i}` } }),
  tally: (i) => ({ add: { amount: i } }),
  theater: (i) => {
    const token = `00000000-0000-4000-8000-${`${i}`.padStart(12, '0')}`;
    const book = { seat: 2 * Math.ceil(i / 2), token, email: 'anna@example.com' };
    return { hold: { seat: i, token, holdMs: 1_000 }, book, release: i - 2 };
  },
  tickets: () => ({ issue: undefined }),
};

/** The names of the machines whose state is in SQLite. */
export const sqliteMachines = ['accounts', 'notes', 'settings'];

/** By file: the machine that demonstrates a bug, and must therefore fail the suite. */
export const brokenMachines: Readonly<Record<string, string>> = {
  'examples/simulated/bug.test.ts': 'tickets',
};
