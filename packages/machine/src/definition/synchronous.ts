/** Detects when a user function that must be synchronous returns a promise. */
import { types } from 'node:util';
import { RslError } from '@rsl/core';

/** A hook's return type. The value is ignored, but unlike `void`, this type rejects async hooks. */
export type NotPromise =
  void | null | boolean | number | bigint | string | (object & { readonly then?: never });

/**
 * Returns true if `value` is a promise or has a `then` method. A native promise is discarded: if it
 * rejects, the error is ignored. An unhandled rejection would crash every replica, because they all
 * run the same code.
 */
export function discardIfPromise(value: unknown): value is PromiseLike<unknown> {
  if (typeof value !== 'object' && typeof value !== 'function') return false;
  if (typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then !== 'function')
    return false;
  // Handle only native promises. Calling `then` on a query builder, for example, may run the query.
  if (types.isPromise(value)) value.catch(() => {});
  return true;
}

/** Returns `result`. Throws RSL_INVALID_MACHINE if the function `name` has returned a promise. */
export function checkSynchronous<T>(name: string, result: T): T {
  if (!discardIfPromise(result)) return result;
  throw new RslError(
    'RSL_INVALID_MACHINE',
    `${name} returned a promise, but must be synchronous. Do the I/O in the caller, and pass its ` +
      'result as an argument',
  );
}
