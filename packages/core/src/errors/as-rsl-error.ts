/** Converts any exception that stops a replica into an RslError. */
import { FrameError, RslError } from './errors.ts';

/** Wraps an exception in an RslError, unless it already is one. */
export function asRslError(error: unknown): RslError {
  // A FrameError is an RslError too, but here it indicates a bug: a peer's invalid frame should
  // never stop a replica.
  if (error instanceof RslError && !(error instanceof FrameError)) return error;
  const message = error instanceof Error ? error.message : String(error);
  const code = (error as { code?: unknown } | undefined)?.code;
  const isViolation = code === 'RSL_CONTRACT_VIOLATION';
  const outcome = 'unknown';
  return new RslError(isViolation ? code : 'RSL_INTERNAL', outcome, message, { cause: error });
}
