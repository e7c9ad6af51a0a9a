/** Creates the errors with which a client fails many calls at once. */
import { RslError } from '@rsl/core';

/** Creates the error for a failed call. `mayExecute` is true only for a command that was sent. */
export type ErrorFactory = (mayExecute: boolean) => RslError;

/** Caches one error per value of `mayExecute`, because thousands of calls may fail together. */
export function memoizeErrors(createError: ErrorFactory): ErrorFactory {
  const errors: RslError[] = [];
  return (mayExecute) => (errors[Number(mayExecute)] ??= createError(mayExecute));
}

export const closedError: ErrorFactory = (mayExecute) =>
  mayExecute
    ? new RslError('RSL_OUTCOME_UNKNOWN', 'the client was closed; the command may still execute')
    : new RslError('RSL_CLOSED', 'the client was closed');
