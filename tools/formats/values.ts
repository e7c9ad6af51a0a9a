/**
 * Every kind of value that `defineMachine` supports, and the machines that store them in the
 * fixtures. Old data is compared with this code, so add to it, but never change what it has.
 */
import { inspect } from 'node:util';
import { ApplicationError, defineMachine, effect, onDisk, timer } from '@rsl/node';
import type { ItemsStore } from './items-store.ts';

const bytes = (): Uint8Array<ArrayBuffer> => Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 0xc8);

/** The values that can be arguments, results, payloads of effects and parts of the state. */
export const plainValues: Readonly<Record<string, () => unknown>> = {
  null: () => null,
  undefined: () => undefined,
  booleans: () => [true, false],
  integers: () => [
    0,
    127,
    128,
    65_535,
    65_536,
    2 ** 32,
    2 ** 53 - 1,
    -1,
    -33,
    -129,
    -(2 ** 31) - 1,
  ],
  floats: () => [0.1, -1.5, 1e300, 5e-324, -0, Number.NaN, Infinity, -Infinity],
  bigints: () => [0n, -1n, 2n ** 63n - 1n, -(2n ** 63n), 2n ** 63n, -(10n ** 30n)],
  strings: () => ['', 'plain', 'é漢😀', 'x'.repeat(32), 'y'.repeat(256)],
  'UTF-16 strings': () => ['lone \ud800', '\ufeffmarked'],
  dates: () => [new Date(1_700_000_000_123), new Date(-1), new Date(Number.NaN)],
  'sparse array': () => Object.assign(new Array<unknown>(4), { 1: 'one' }),
  set: () => new Set(['b', 'a', 3, { in: 'set' }]),
  map: () =>
    new Map<unknown, unknown>([
      ['b', 1],
      [{ key: 1 }, [2]],
    ]),
  objects: () => [{}, { b: 1, a: { b: 2 }, 7: 'index' }],
  'null prototype': () => Object.assign(Object.create(null) as object, { bare: true }),
  'objects of one shape': () => [1, 2].map((x) => ({ x, y: -2.5 })),
  ArrayBuffer: () => bytes().buffer,
  Buffer: () => Buffer.from(bytes().buffer),
  ...Object.fromEntries(
    [
      DataView,
      Int8Array,
      Uint8Array,
      Uint8ClampedArray,
      Int16Array,
      Uint16Array,
      Int32Array,
      Uint32Array,
      Float32Array,
      Float64Array,
      BigInt64Array,
      BigUint64Array,
    ].map((View: new (buffer: ArrayBuffer) => object) => [
      View.name,
      () => new View(bytes().buffer),
    ]),
  ),
};

/** The values that an argument cannot hold, so that a handler has to create them. */
export const stateValues: Readonly<Record<string, () => unknown>> = {
  cycle: () => {
    const cycle: Record<string, unknown> = {};
    return Object.assign(cycle, { self: cycle });
  },
};

/** Describes a value completely, without the library's encoding. */
export const describeValue = (value: unknown): string =>
  inspect(value, { depth: null, breakLength: Infinity });

interface Key {
  readonly phase: string;
  readonly name: string;
}

/** The time of the timers that stay pending. */
export const distantTimeMs = Date.UTC(3000, 0, 1);

export const valuesMachine = defineMachine({
  module: import.meta.url,
  state: () => ({ values: [] as (Key & { value: unknown })[], sum: 0, migrations: 0 }),
  migrate: {
    2: (state) => {
      state.migrations += 1;
    },
  },
  effects: { deliver: effect<Key & { value: unknown }>() },
  timers: { add: timer<{ amount: number }>(), failLater: timer<string>() },
  commands: {
    put(state, entry: Key & { value: unknown }, { effects }) {
      state.values.push(entry);
      effects.deliver(entry);
      return entry.value;
    },
    create(state, { name, phase }: Key) {
      const value = stateValues[name]?.();
      state.values.push({ phase, name, value });
      return value;
    },
    add: (state, { amount }: { amount: number }) => (state.sum += amount),
    deliverOnce: (_, phase: string, { effects }) => effects.deliver({ phase, name: '', value: 0 }),
    schedule(_, phase: string, { timers }) {
      timers.at(distantTimeMs).add({ amount: 1 });
      timers.after(0).failLater(phase);
    },
    failLater(_, phase: string) {
      throw new ApplicationError('FAILED', `failed in the phase ${phase}`);
    },
    refuse() {
      throw new ApplicationError('REFUSED', 'refused on purpose');
    },
    crash: () => JSON.parse('{') as unknown,
  },
  queries: {
    describe: ({ migrations, sum, values }) => ({
      values: values.map(({ name, phase, value }) => [phase, name, describeValue(value)] as const),
      sum,
      migrations,
    }),
  },
});

/** A machine with a state on disk, whose snapshots have another layout. */
export const itemsMachine = defineMachine({
  module: import.meta.url,
  state: onDisk<ItemsStore>(),
  commands: { push: ({ items }, item: unknown) => items.push(item) },
  queries: { items: ({ items }) => items },
});
