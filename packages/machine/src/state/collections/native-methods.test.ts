/** Tests the lasting adapters of `Map` and `Set` against other code that changes those classes. */
import { Solo } from '@rsl/fixtures/machine/machines.ts';
import { expect, onTestFinished, test } from 'vitest';
import { defineMachine } from '../../define-machine.ts';
import { CopyGuards } from '../../patches/copy-guards.ts';
import { withPatchedGlobals } from '../../patches/global-patches.ts';
import { adaptNativeMethods } from './native-methods.ts';

test('a wrapper of a built-in method, as a profiler installs, can call the original', () => {
  adaptNativeMethods();
  const original = Reflect.get(Map.prototype, 'get');
  Reflect.set(Map.prototype, 'get', function (this: unknown, key: unknown) {
    return original.call(this, key);
  });
  let value;
  try {
    value = new Map([[1, 2]]).get(1);
  } finally {
    Reflect.set(Map.prototype, 'get', original);
  }
  expect(value).toBe(2);
});

test('top-level code can bind a method that it has just added', async () => {
  const has = Function.prototype.call.bind(Reflect.get(Set.prototype, 'has'));
  function contains(this: unknown, item: unknown) {
    return has(this, item);
  }
  contains.toString = () => 'function contains() { [native code] }';
  onTestFinished(() => void Reflect.deleteProperty(Set.prototype, 'contains'));
  const load = () => {
    Object.defineProperty(Set.prototype, 'contains', { value: contains, configurable: true });
    return Function.prototype.call.bind(contains);
  };
  const bound = withPatchedGlobals('copy', () => new CopyGuards().load(load, () => {}));
  const machine = defineMachine({
    state: () => ({ tags: new Set(['x']) }),
    commands: { read: ({ tags }) => bound(tags, 'x') },
  });
  expect(await new Solo(machine.create()).commands.read()).toBe(true);
});

const [apply, call] = ['apply', 'call'].map((key) => Reflect.get(Function.prototype, key));
type Has = (set: unknown, item: unknown) => unknown;
const bind = () => Reflect.get(Function.prototype, 'bind');

/** Each turns a method into a function that takes its `this` as the first argument. */
const uncurries: Record<string, (method: Has) => Has> = {
  'bind.bind(call)': (method) => bind().bind(call)(method),
  'bind.bind(call, call), as in core-js': (method) => bind().bind(call, call)(method),
  'call.bind(call, method)': (method) => call.bind(call, method) as Has,
  'call.bind(apply, method)': (method) => {
    const bound = call.bind(apply, method) as Has;
    return (set, item) => bound(set, [item]);
  },
  'Reflect.apply(call, method)': (method) => (set, item) =>
    Reflect.apply(call, method, [set, item]),
  'Reflect.apply(apply, method)': (method) => (set, item) =>
    Reflect.apply(apply, method, [set, [item]]),
};

test.each(Object.entries(uncurries))('%s reads a stored set', async (_, uncurry) => {
  adaptNativeMethods();
  const load = () => uncurry(Reflect.get(Set.prototype, 'has') as Has);
  const has = withPatchedGlobals('copy', () => new CopyGuards().load(load, () => {}));
  const machine = defineMachine({
    state: () => ({ tags: new Set(['x']) }),
    commands: { read: ({ tags }) => [has(tags, 'x'), has(tags, 'y')] },
  });
  expect(await new Solo(machine.create()).commands.read()).toEqual([true, false]);
});

test('a bound function gets a method that is only its argument unchanged', () => {
  adaptNativeMethods();
  const has = Reflect.get(Set.prototype, 'has');
  const load = () => Object.is.bind(undefined, has)(has);
  expect(withPatchedGlobals('copy', () => new CopyGuards().load(load, () => {}))).toBe(true);
});

function addMethod(prototype: object, key: string, value: unknown): void {
  Object.defineProperty(prototype, key, { value, configurable: true, writable: true });
  onTestFinished(() => void Reflect.deleteProperty(prototype, key));
}

type Stored = { tags: Set<unknown>; counts: Map<unknown, unknown>; kept?: unknown };

/** Returns the result of a command that runs `change`, and the state after it. */
async function outcomeOf(change: (state: Stored) => unknown) {
  const machine = defineMachine({
    state: (): Stored => ({ tags: new Set(['x', 'y']), counts: new Map([['a', 1]]) }),
    commands: { change: (state) => change(state) },
    queries: { read: (state) => state },
  });
  const solo = new Solo(machine.create());
  return { result: await solo.commands.change(), ...(await solo.queries.read()) };
}

const invoke = (target: object, key: string, ...args: unknown[]) =>
  Reflect.apply(Reflect.get(target, key), target, args);

test.each([
  ['an alias', Reflect.get(Set.prototype, 'add')],
  [
    'a wrapper',
    function (this: Set<unknown>, item: unknown) {
      return this.add(item);
    },
  ],
])("%s of a set's `add` may be named `set`", async (_, method) => {
  addMethod(Set.prototype, 'set', method);
  const { tags } = await outcomeOf((state) => void invoke(state.tags, 'set', 'z'));
  expect([...tags]).toEqual(['x', 'y', 'z']);
});

test("a wrapper of a map's `set` may be named `add`", async () => {
  addMethod(Map.prototype, 'add', function (this: Stored['counts'], key: unknown, value: unknown) {
    return this.set(key, value);
  });
  const { counts } = await outcomeOf((state) => void invoke(state.counts, 'add', 'b', 2));
  expect(Object.fromEntries(counts)).toEqual({ a: 1, b: 2 });
});

const nativeSize = (map: object) => Reflect.get(Map.prototype, 'size', map);
const nativeDelete = call.bind(Reflect.get(Map.prototype, 'delete'));

type Write = (map: Stored['counts']) => unknown;

/** Runs `write` in a method that looks native, as those of core-js do. */
function outcomeOfPolyfill(write: Write) {
  function polyfill(this: Stored['counts']) {
    write(this);
    return nativeSize(this);
  }
  polyfill.toString = () => 'function polyfill() { [native code] }';
  addMethod(Map.prototype, 'polyfill', polyfill);
  return outcomeOf(({ counts }) => polyfill.call(counts));
}

test.each<Write>([
  (map) => map.set('a', 2),
  (map) => map.set('b', { n: 1 }).set('c', 3),
  (map) => map.delete('a') && map.set('b', 2).set('a', 1),
  (map) => map.clear(),
  (map) => [invoke(map, 'getOrInsert', 'a', 2), invoke(map, 'getOrInsert', 'b', 2)],
])('through `call`, a polyfill writes with %s', async (write) => {
  const expected = new Map<unknown, unknown>([['a', 1]]);
  write(expected);
  const { result, counts } = await outcomeOfPolyfill(write);
  expect([result, ...counts]).toEqual([expected.size, ...expected]);
});

test("a polyfill's write with a bound built-in method fails", async () => {
  const outcome = outcomeOfPolyfill((map) => nativeDelete(map.set('b', 2), 'a'));
  await expect(outcome).rejects.toThrow('state.counts cannot be changed with polyfill');
});

test('a generator that an added method returns can write', async () => {
  addMethod(Set.prototype, 'drain', function* (this: Set<unknown>) {
    for (const item of this) if (this.delete(item)) yield item;
  });
  const { result, tags } = await outcomeOf((state) => [...(invoke(state.tags, 'drain') as [])]);
  expect([result, tags.size]).toEqual([['x', 'y'], 0]);
});

test('a closure that an added method returns can write', async () => {
  addMethod(Set.prototype, 'adder', function (this: Set<unknown>) {
    return (item: unknown) => this.add(item).size;
  });
  const { result, tags } = await outcomeOf((state) =>
    (invoke(state.tags, 'adder') as (item: unknown) => number)('z'),
  );
  expect([result, ...tags]).toEqual([3, 'x', 'y', 'z']);
});

test('such a closure computes a missing value once', async () => {
  let count = 0;
  addMethod(Map.prototype, 'inserter', function (this: object) {
    return (key: unknown) => invoke(this, 'getOrInsertComputed', key, () => (count += 10));
  });
  const { result, counts } = await outcomeOf((state) =>
    ['a', 'b', 'b'].map(invoke(state.counts, 'inserter') as (key: unknown) => unknown),
  );
  expect([result, Object.fromEntries(counts)]).toEqual([[1, 10, 10], { a: 1, b: 10 }]);
});

test("through `call`, core-js's `upsert` gets the stored map itself", async () => {
  function upsert(this: object, map: object) {
    return this === map;
  }
  upsert.toString = () => 'function upsert() { [native code] }';
  addMethod(Map.prototype, 'upsert', upsert);
  expect((await outcomeOf(({ counts }) => upsert.call(counts, counts))).result).toBe(true);
});

test('what an added method builds around its `this` can be stored and returned', async () => {
  addMethod(Set.prototype, 'boxed', function (this: Set<unknown>) {
    return { items: this };
  });
  const { result, kept } = await outcomeOf((state) => {
    state.kept = invoke(state.tags, 'boxed');
    return invoke(state.tags, 'boxed');
  });
  const expected = { items: new Set(['x', 'y']) };
  expect([result, kept]).toEqual([expected, expected]);
});
