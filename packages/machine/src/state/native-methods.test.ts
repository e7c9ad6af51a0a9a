/** Tests that the lasting adapters of `Map` and `Set` leave other code of the process alone. */
import { expect, test } from 'vitest';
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
