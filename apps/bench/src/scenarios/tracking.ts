/** `bench tracking`: measures what it costs that a machine's state is tracked. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { defineMachine, type MachineInstance } from '@rsl/machine';
import { median, roundTo } from '../math.ts';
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

function timeMs(run: () => unknown): number {
  const startMs = performance.now();
  run();
  return performance.now() - startMs;
}

/** Returns a function that runs a handler as a command of its own slot. */
function startMachine<S>(state: () => S) {
  let handler: (current: S) => unknown;
  const run = (current: S): unknown => handler(current);
  const definition = defineMachine({ state, commands: { run }, queries: { run } });
  const machine: MachineInstance = definition.create();
  const bytes = machine.codec.encodeCommand({ name: 'run' });
  const commands = { count: 1, bytes, start: () => 0, end: () => bytes.length };
  const results = { isWanted: () => false, push() {}, recordError() {} };
  let slot = 0;
  return {
    execute(next: typeof handler): void {
      handler = next;
      slot += 1;
      const position = { slot, timeMs: 0, version: 1, memoryBytesMax: 2 ** 30 };
      const context = { ...position, live: false, requestSnapshot() {} };
      machine.execute({ ...context, ...commands, session: () => undefined }, results);
      machine.endSlot?.(context);
    },
    query: (next: typeof handler): unknown => ((handler = next), machine.query?.(bytes)),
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

function measureAccounts(count: number) {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const heapBytes = (): number => (collectGarbage(), process.memoryUsage().heapUsed);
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
  const verdict = { isCorrect: true, isFast: small === true || (isFlat && shift <= shiftRatioMax) };
  console.log(JSON.stringify({ ratios, shift, accounts, ...verdict }));
  return verdict;
}
