/** Detects a promise that a function of the user returns in place of its result. */
import { types } from 'node:util';

/** True for any thenable. A rejection is discarded, as it would end the process of every replica. */
export function discardIfPromise(value: unknown): value is PromiseLike<unknown> {
  if (typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then !== 'function')
    return false;
  // Other thenables, such as query builders, may start their work when `then` is called.
  if (types.isPromise(value)) value.catch(() => {});
  return true;
}

/** Returns `result`. Throws a TypeError if the function `name` has returned a promise. */
export function checkSynchronous<T>(name: string, result: T): T {
  if (!discardIfPromise(result)) return result;
  throw new TypeError(
    `${name} returned a promise, but must be synchronous. Do the I/O in the caller, and pass its ` +
      'result as an argument',
  );
}
