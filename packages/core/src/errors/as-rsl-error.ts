/** Converts any exception that stops a replica into an RslError. */
import { explainAccessDenied } from './environment.ts';
import { messageOf, RslError } from './errors.ts';

/** Wraps an exception in an RslError, unless it already is one. */
export function asRslError(error: unknown): RslError {
  // RSL_FRAME_INVALID indicates a bug here: a peer's invalid frame should never stop a replica.
  if (error instanceof RslError && error.code !== 'RSL_FRAME_INVALID') return error;
  const denial = explainAccessDenied(error);
  if (denial !== undefined) return denial;
  const message = messageOf(error);
  const code = (error as { code?: unknown } | undefined)?.code;
  const isViolation = code === 'RSL_CONTRACT_VIOLATION';
  return new RslError(isViolation ? code : 'RSL_INTERNAL', message, { cause: error });
}
