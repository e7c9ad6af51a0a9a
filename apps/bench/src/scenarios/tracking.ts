/** `bench tracking`: measures what it costs that a machine's state is tracked. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { defineMachine, type MachineInstance } from '@rsl/machine';
import { median, roundTo } from '../math.ts';
import { addOrder, createShop, type NewOrder } from '../typed/machines/shop.ts';
import { RandomOrders } from '../typed/shop.ts';
import type { Verdict } from '../verdict.ts';

const createState = (size: number) => ({
  map: new Map(Array.from({ length: size }, (_, i) => [i, i])),
  list: Array.from({ length: size }, (_, i) => i),
});
type State = ReturnType<typeof createState>;
/** Does something with each key, in one command. */
type Handler = (state: State, keys: readonly number[]) => unknown;

const keysPerCommand = 500;
const rounds = 41;
const growthMax = 2;
const shiftRatioMax = 2;
/** An idiom must meet one of these two targets. */
const idiomRatioMax = 20;
const idiomNsPerRowMax = 100;
const orderHeapRatioMax = 1.4;
const undo = new Error('undo');

const set: Handler = ({ map }, keys) => keys.forEach((key) => map.set(key, key + 1));
const remove: Handler = ({ map }, keys) => keys.forEach((key) => map.delete(key));
const push: Handler = ({ list }, keys) => keys.forEach((key) => list.push(key));
const pop: Handler = ({ list }, keys) => keys.forEach(() => list.pop());

/** `restore` is not timed. Untracked code has no undo, so it runs `untracked` instead. */
const operations: Record<string, { run: Handler; restore?: Handler; untracked?: Handler }> = {
  get: { run: ({ map }, keys) => keys.reduce((sum, key) => sum + (map.get(key) ?? 0), 0) },
  set: { run: set },
  delete: { run: remove, restore: set },
  push: { run: push, restore: pop },
  pop: { run: pop, restore: push },
  undoneDelete: {
    run(state, keys) {
      remove(state, keys);
      throw undo;
    },
    untracked: (state, keys) => (remove(state, keys), set(state, keys)),
  },
  shift: { run: ({ list }, keys) => keys.forEach(() => list.shift()), restore: push },
};

const createRows = (length: number) => ({
  rows: Array.from({ length }, (_, id) => ({ id, n: 0 })),
});
type Rows = ReturnType<typeof createRows>;

/** Everyday updates that visit or copy a whole array. */
const idioms: Record<string, (state: Rows, id: number) => void> = {
  find({ rows }) {
    const lastId = rows.length - 1;
    (rows.find((row) => row.id === lastId) as { n: number }).n += 1;
  },
  filter: (state, id) => {
    state.rows = state.rows.filter((row) => row.id !== id);
  },
  spread: (state, id) => {
    state.rows = [...state.rows, { id, n: 0 }];
  },
  slice: (state) => {
    state.rows = state.rows.slice(-state.rows.length);
  },
};

function heapBytes(): number {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  // One collection can leave garbage behind that only the next one frees.
  for (let i = 0; i < 2; i += 1) collectGarbage();
  return process.memoryUsage().heapUsed;
}

function timeMs(run: () => unknown): number {
  const startMs = performance.now();
  run();
  return performance.now() - startMs;
}

/** Returns a function that runs a handler as a command of its own slot. */
function startMachine<S>(state: () => S) {
  let handler: (current: S, args: unknown) => unknown;
  const run = (current: S, args: unknown): unknown => handler(current, args);
  const definition = defineMachine({ state, commands: { run }, queries: { run } });
  const machine: MachineInstance = definition.create();
  const bareCall = machine.codec.encodeCommand({ name: 'run' });
  let failures = 0;
  const results = {
    isWanted: () => false,
    push() {},
    recordError: () => {
      failures += 1;
    },
  };
  let slot = 0;
  return {
    checkSucceeded(): void {
      if (failures > 0) throw new Error(`${failures} of ${slot} measured commands failed`);
    },
    execute(next: typeof handler, args?: unknown): void {
      const bytes =
        args === undefined ? bareCall : machine.codec.encodeCommand({ name: 'run', args });
      const commands = { count: 1, bytes, start: () => 0, end: () => bytes.length };
      handler = next;
      slot += 1;
      const position = { slot, timeMs: 0, version: 1, memoryBytesMax: 2 ** 30 };
      const context = { ...position, live: false, requestSnapshot() {} };
      machine.execute({ ...context, ...commands, session: () => undefined }, results);
      machine.endSlot?.(context);
    },
    query: (next: typeof handler): unknown => ((handler = next), machine.query?.(bareCall)),
  };
}

/** Returns the time of each operation, divided by its time on ordinary objects. */
function measureRatios(size: number, names: readonly string[]): Record<string, number> {
  const machine = startMachine(() => createState(size));
  const plain = createState(size);
  const measure = ({ restore, run, untracked = run }: (typeof operations)[string]): number => {
    const ratios = Array.from({ length: 2 * rounds }, (_, round) => {
      const keyAt = (i: number): number => ((round * keysPerCommand + i) * 7_919) % size;
      const keys = Array.from({ length: keysPerCommand }, (__, i) => keyAt(i));
      const trackedMs = timeMs(() => machine.execute((state) => run(state, keys)));
      const ratio = trackedMs / timeMs(() => untracked(plain, keys));
      machine.execute((state) => restore?.(state, keys));
      restore?.(plain, keys);
      return ratio;
    });
    return roundTo(median(ratios.slice(rounds)), 2); // The first half is a warm-up.
  };
  const selected = Object.entries(operations).filter(([name]) => names.includes(name));
  return Object.fromEntries(selected.map(([name, operation]) => [name, measure(operation)]));
}

function measureIdiom(update: (typeof idioms)[string], rowCount: number) {
  const medianMs = (count: number, runOnce: (id: number) => void): number =>
    median(Array.from({ length: 2 * count }, (_, id) => timeMs(() => runOnce(id))).slice(count));
  const plain = createRows(rowCount);
  const plainMs = medianMs(5 * rounds, (id) => update(plain, id));
  const machine = startMachine(() => createRows(rowCount));
  const ms = medianMs(rounds, (id) => machine.execute((state) => update(state, id)));
  machine.checkSucceeded();
  return { ratio: roundTo(ms / plainMs, 1), nsPerRow: Math.round((1e6 * ms) / rowCount) };
}

/** Measures the heap of a reserved order and its entry in the customer's set, without its timer. */
function measureOrderHeap(count: number) {
  const orders = new RandomOrders();
  const bytesPerOrder = (add: (order: NewOrder) => void): number => {
    add(orders.create());
    const before = heapBytes();
    // A service would parse each order from a request.
    for (let i = 0; i < count; i += 1) add(JSON.parse(JSON.stringify(orders.create())) as NewOrder);
    const after = heapBytes();
    add(orders.create()); // Keeps the state reachable until it has been measured.
    return Math.round((after - before) / count);
  };
  const [plain, machine] = [createShop(), startMachine(createShop)];
  const reserve = (state: typeof plain, order: unknown) =>
    addOrder(state, order as NewOrder, /* expiry */ 1);
  const untrackedBytes = bytesPerOrder((order) => reserve(plain, order));
  const trackedBytes = bytesPerOrder((order) => machine.execute(reserve, order));
  machine.checkSucceeded();
  return { untrackedBytes, trackedBytes, ratio: roundTo(trackedBytes / untrackedBytes, 2) };
}

function measureAccounts(count: number) {
  const create = () => new Map<string, { balance: number; owner: number }>();
  type Accounts = ReturnType<typeof create>;
  const fill = (accounts: Accounts): void => {
    for (let i = 0; i < count; i += 1) accounts.set(`account-${i}`, { balance: 100, owner: i });
  };
  const scan = (accounts: Accounts): number => {
    let total = 0;
    for (const { balance } of accounts.values()) total += balance;
    return total;
  };
  // Time the ordinary objects first, while V8 has optimized `scan` for them alone.
  const measure = (load: () => void, query: () => unknown) => {
    const before = heapBytes();
    load();
    const bytesPerEntry = Math.round((heapBytes() - before) / count);
    const scanMs = median(Array.from({ length: rounds }, () => timeMs(query)));
    return { bytesPerEntry, scanMs: roundTo(scanMs, 2) };
  };
  const [plain, machine] = [create(), startMachine(create)];
  return {
    untracked: measure(
      () => fill(plain),
      () => scan(plain),
    ),
    tracked: measure(
      () => machine.execute(fill),
      () => machine.query(scan),
    ),
  };
}

export async function run({ small }: { readonly small?: boolean }): Promise<Verdict> {
  const [medium, large] = small ? [1_000, 2_000] : [100_000, 1_000_000];
  const accounts = measureAccounts(medium);
  const names = Object.keys(operations).filter((name) => name !== 'shift');
  measureRatios(1_000, names); // Lets V8 optimize the code before the first size is measured.
  const ratios = { small: measureRatios(1_000, names), large: measureRatios(large, names) };
  const { shift = 0 } = measureRatios(medium, ['shift']);
  const isFlat = names.every((n) => (ratios.large[n] ?? 0) <= growthMax * (ratios.small[n] ?? 0));
  const updates = Object.entries(idioms).map(([name, update]) => ({
    name,
    ...measureIdiom(update, small ? 1_000 : 10_000),
  }));
  const orderHeap = measureOrderHeap(medium);
  const meetsTargets =
    isFlat &&
    shift <= shiftRatioMax &&
    updates.every(
      ({ nsPerRow, ratio }) => ratio <= idiomRatioMax || nsPerRow <= idiomNsPerRowMax,
    ) &&
    orderHeap.ratio <= orderHeapRatioMax;
  const verdict = { isCorrect: true, isFast: small === true || meetsTargets };
  console.log(JSON.stringify({ ratios, shift, accounts, idioms: updates, orderHeap, ...verdict }));
  return verdict;
}
