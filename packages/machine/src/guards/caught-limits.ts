/**
 * Remembers that a `catch` or a `finally` in the application's files has met a limit of the
 * runtime, such as the size of the stack. The call then ends with that error, whatever its code
 * does next. Queries and schemas may handle such an error, because no other replica repeats them.
 */
import { currentPhase } from './determinism.ts';
import { noteCaught } from './frozen-objects.ts';
import { findLimitError } from './runtime-limits.ts';

/**
 * A `catch` increments `unchecked`, and then calls `checkCaught`, which resets it for an ordinary
 * error. The limit is thus remembered even if the stack has no room for that call.
 */
export const caughtErrors = { unchecked: 0 };
let limit: Error | undefined;

/** Throws if `exception`, or an earlier one of the running call, reports a limit. */
export function checkCaught(exception: unknown): void {
  if (currentPhase() === 'local') {
    forgetCaughtLimit();
    return noteCaught(exception);
  }
  limit ??= findLimitError(exception);
  if (limit === undefined) caughtErrors.unchecked -= 1;
  throwIfLimitCaught();
}

export function throwIfLimitCaught(): void {
  if (caughtErrors.unchecked === 0) return;
  throw (limit ??= new RangeError('Maximum call stack size exceeded'));
}

/** Precedes each call, and each evaluation of a copy. */
export function forgetCaughtLimit(): void {
  caughtErrors.unchecked = 0;
  limit = undefined;
}
