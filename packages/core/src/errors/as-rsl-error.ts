/** Converts any exception that stops a replica into an RslError. */
import { FrameError, RslError } from './errors.ts';

/** Frames are validated on receipt, so a FrameError that gets this far is a bug: RSL_INTERNAL. */
export function asRslError(error: unknown): RslError {
  if (error instanceof RslError && !(error instanceof FrameError)) return error;
  const message = error instanceof Error ? error.message : String(error);
  const code = (error as { code?: unknown } | undefined)?.code;
  const isAssertion = code === 'RSL_CONTRACT_VIOLATION';
  return new RslError(isAssertion ? code : 'RSL_INTERNAL', 'unknown', message, {
    cause: error,
  });
}
