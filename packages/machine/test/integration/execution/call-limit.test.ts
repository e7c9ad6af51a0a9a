/** Tests the limit on what one call may read and change, which keeps the tracker in the heap. */
import { setFlagsFromString } from 'node:v8';
import { inspect } from 'node:util';
import { runInNewContext } from 'node:vm';
import { errorWith, Solo } from '@rsl/fixtures/machine/machines.ts';
import { copyOf, defineMachine } from '@rsl/machine';
import { expect, test } from 'vitest';

const MiB = 1024 * 1024;
const indexes = (length: number): number[] => Array.from({ length }, (_, i) => i);
const createState = () => ({
  count: 0,
  list: indexes(10_000),
  rows: new Map<number, object>(),
  dates: [] as Date[],
});
type State = ReturnType<typeof createState>;

/** Each makes `n` changes of one kind. All versions must agree on how many fit into 64 MiB. */
const cases: Record<string, [fits: number, run: (state: State, n: number) => unknown]> = {
  'writes to a field': [262_143, (state, n) => indexes(n).forEach(() => (state.count += 1))],
  'entries of a map': [91_179, ({ rows }, n) => indexes(n).forEach((i) => rows.set(i, { i }))],
  'objects in a new tree': [
    135_297,
    ({ rows }, n) =>
      rows.set(
        0,
        indexes(n).map((i) => ({ i })),
      ),
  ],
  'objects in a new array': [
    149_794,
    (state, n) => {
      state.dates = [];
      for (let i = 0; i < n; i += 1) state.dates.push(new Date(i));
    },
  ],
  'copies of an array': [
    409,
    (state, n) => indexes(n).forEach(() => (state.list = [...state.list, 0])),
  ],
  'elements of an array': [253_885, ({ list }, n) => indexes(n).forEach((i) => list.push(i))],
  'writes whose error is caught': [
    262_143,
    (state, n) => {
      try {
        for (let i = 0; i < n; i += 1) state.count += 1;
      } catch {
        // The transaction must fail all the same.
      }
    },
  ],
};

test.each(Object.entries(cases))('undoes a command with too many %s', (_, [fits, run]) => {
  const change = (state: State, n: number): void => void run(state, n);
  const solo = new Solo(defineMachine({ state: createState, commands: { change } }).create());
  const { codec } = solo.machine;
  const execute = (args: number): unknown => {
    const [result] = solo.executeBytes([codec.encodeCommand({ name: 'change', args })]);
    return codec.decodeResult(result?.bytes as Uint8Array);
  };
  solo.memoryBytesMax = 64 * MiB;
  const error = errorWith('RSL_UNSUPPORTED_VALUE', `memoryBytesMax = ${64 * MiB}`);
  expect(() => execute(fits + 1)).toThrow(error);
  const model = createState();
  expect(solo.machine.state).toEqual(model);
  execute(fits);
  run(model, fits);
  expect(JSON.stringify(solo.machine.state)).toBe(JSON.stringify(model));
  expect(solo.machine.state.rows.size).toBe(model.rows.size);
});

/** Each creates an item of one kind. All versions must agree on how many can be read in 32 MiB. */
const items: Record<string, [fits: number, create: () => object]> = {
  objects: [233_014, () => ({ i: 0 })],
  arrays: [131_070, () => [0]],
  dates: [131_070, () => new Date(0)],
  sets: [74_897, () => new Set([0])],
};

test.each(Object.entries(items))('undoes a command that reads too many %s', (_, [fits, create]) => {
  type Items = { list: object[] };
  const read = ({ list }: Items, n: number): void => indexes(n).forEach((i) => list[i]);
  const machine = defineMachine({
    state: (): Items => ({ list: indexes(fits + 1).map(create) }),
    commands: {
      read,
      readTwice: (state, n: number) => {
        read(state, n);
        read(state, n);
      },
      logAndRead: (state, n: number) => {
        inspect(state);
        read(state, n);
      },
      copy: ({ list }) => copyOf(list).length,
      copyWrapped: ({ list }) => copyOf({ list }).list.length,
    },
  });
  const solo = new Solo(machine.create());
  solo.memoryBytesMax = 32 * MiB;
  const { codec } = solo.machine;
  const execute = (name: string, args: number): unknown => {
    // The first call leaves views behind, which another replica may not have.
    const calls = [
      { name: 'read', args: 100 },
      { name, args },
    ];
    const results = solo.executeBytes(calls.map((call) => codec.encodeCommand(call)));
    return codec.decodeResult(results[1]?.bytes as Uint8Array);
  };
  const error = errorWith('RSL_UNSUPPORTED_VALUE', `memoryBytesMax = ${32 * MiB}`);
  for (const name of ['read', 'readTwice', 'logAndRead']) {
    expect(execute(name, fits)).toBeUndefined();
    expect(() => execute(name, fits + 1)).toThrow(error);
  }
  for (const name of ['copy', 'copyWrapped']) expect(() => execute(name, 0)).toThrow(error);
});

function measureMemory(): number {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  collectGarbage();
  collectGarbage(); // This one waits until the first has freed its buffers.
  const { external, heapUsed } = process.memoryUsage();
  return external + heapUsed;
}

test('a command keeps nothing for the objects that it has copied', () => {
  const machine = defineMachine({
    state: () => ({ rows: indexes(100).map(() => indexes(500).map((i) => [new Date(i)])) }),
    commands: {
      copyEach({ rows }) {
        const bytes = measureMemory();
        for (const row of rows) copyOf(row);
        return measureMemory() - bytes;
      },
    },
  });
  const solo = new Solo(machine.create());
  const { codec } = solo.machine;
  const [result] = solo.executeBytes([codec.encodeCommand({ name: 'copyEach' })]);
  expect(codec.decodeResult(result?.bytes as Uint8Array)).toBeLessThan(4 * MiB);
});

/** Each uses about 1 MiB, which is garbage by the end of the next call. */
const wasteful: Record<string, (state: { blob: Uint8Array; value: unknown }) => unknown> = {
  'replace an array': (state) => (state.value = indexes(50_000)),
  'replace an object with a long string': (state) =>
    (state.value = { text: Buffer.alloc(MiB / 2).toString('hex') }),
  'replace a binary value': (state) => (state.value = new Uint8Array(MiB / 2)),
  'read a binary value': (state) => state.blob[0],
  'are undone': (state) => {
    state.value = indexes(100_000);
    throw new Error('undone');
  },
};

test.each(Object.entries(wasteful))('a slot frees the garbage of calls that %s', (_, run) => {
  const machine = defineMachine({
    state: () => ({ blob: new Uint8Array(MiB), value: undefined as unknown }),
    commands: {
      waste: (state) => void run(state),
      measure: measureMemory,
    },
  });
  const solo = new Solo(machine.create());
  const { codec } = solo.machine;
  const names = ['measure', ...indexes(48).map(() => 'waste'), 'measure'];
  const results = solo.executeBytes(names.map((name) => codec.encodeCommand({ name })));
  const bytesAt = (i: number) => codec.decodeResult(results.at(i)?.bytes as Uint8Array) as number;
  expect(bytesAt(-1) - bytesAt(0)).toBeLessThan(24 * MiB);
});
