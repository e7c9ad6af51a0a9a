/** Notices when a method is replaced, at a cost that each call of a machine can afford. */
import { compileFunction } from 'node:vm';

/** Returns a test of whether `objects` still have their present methods. It misses added ones. */
export function compileSameMethods(objects: readonly object[]): () => boolean {
  const values: unknown[] = [];
  const tests: string[] = [];
  for (const object of objects) {
    const index = values.push(object) - 1;
    for (const key of Object.getOwnPropertyNames(object)) {
      const { value } = descriptorOf(object, key);
      if (typeof value !== 'function') continue;
      tests.push(`v${index}[${JSON.stringify(key)}] === v${values.push(value) - 1}`);
    }
  }
  // V8 optimizes these comparisons away, whereas a loop over the keys would take a microsecond.
  const create = compileFunction(
    `return () => ${tests.join(' && ')}`,
    values.map((_, i) => `v${i}`),
  );
  return Reflect.apply(create, undefined, values) as () => boolean;
}

const { getOwnPropertyDescriptor } = Reflect;

/** The result inherits nothing, because a call may add `get` to `Object.prototype`. */
export const descriptorOf = (object: object, key: string | symbol): PropertyDescriptor =>
  ({ __proto__: null, ...getOwnPropertyDescriptor(object, key) }) as PropertyDescriptor;

export const looksNative = (value: unknown): value is CallableFunction =>
  typeof value === 'function' && String(value).includes('[native code]');
