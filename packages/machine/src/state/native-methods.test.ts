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
