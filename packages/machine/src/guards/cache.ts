/** `cache`: declares the data in a machine's module that calls may change. */
import { InvalidOptionError } from '@rsl/core';

const caches = new WeakSet<object>();

/**
 * Returns `value`, and lets calls change it and whatever it holds, as in
 * `const prices = cache(new Map())`. A call that changes any other data of the machine's module
 * fails. A cache is neither saved nor undone, and differs between members, so a result must be the
 * same whether the cache is full or empty. Throws RSL_INVALID_OPTION for a primitive.
 */
export function cache<T extends object>(value: T): T {
  if (Object(value) !== value) {
    const advice = 'put the value in an object, as in cache({ value })';
    throw new InvalidOptionError('cache', `expected an object, got ${typeof value}; ${advice}`);
  }
  caches.add(value);
  return value;
}

export const isCache = (value: object): boolean => caches.has(value);
