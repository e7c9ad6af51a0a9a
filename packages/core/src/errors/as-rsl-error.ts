/** Converts any exception that stops a replica into an RslError. */
import { FrameError, RslError } from './errors.ts';

/**
 * Wraps an exception in an RslError, unless it already is one. A FrameError always becomes
 * RSL_INTERNAL: invalid frames are rejected on receipt, so a FrameError here indicates a bug.
 */
export function asRslError(error: unknown): RslError {
  if (error instanceof RslError && !(error instanceof FrameError)) return error;
  const message = error instanceof Error ? error.message : String(error);
  const code = (error as { code?: unknown } | undefined)?.code;
  const isViolation = code === 'RSL_CONTRACT_VIOLATION';
  return new RslError(isViolation ? code : 'RSL_INTERNAL', 'unknown', message, {
    cause: error,
  });
}
