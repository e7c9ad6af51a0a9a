/** Tests the lasting adapters of `Map` and `Set` against other code that changes those classes. */
import { Solo } from '@rsl/fixtures/machine/machines.ts';
import { expect, onTestFinished, test } from 'vitest';
import { defineMachine } from '../define-machine.ts';
import { CopyGuards } from '../patches/copy-guards.ts';
import { withPatchedGlobals } from '../patches/global-patches.ts';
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
