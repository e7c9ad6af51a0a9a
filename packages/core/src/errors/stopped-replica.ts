/** The error with which a replica that has closed or stopped fails its calls. */
import { RslError } from './errors.ts';

/** `mayExecute` is true for a command that has been sent to a leader. */
export function closedError(failure: RslError | undefined, mayExecute = false): RslError {
  const reason = failure === undefined ? 'was closed' : `stopped: ${failure.message}`;
  const options = failure === undefined ? undefined : { cause: failure };
  if (!mayExecute) return new RslError('RSL_CLOSED', `the replica ${reason}`, options);
  const message = `the replica ${reason}; the command may still execute`;
  return new RslError('RSL_OUTCOME_UNKNOWN', message, options);
}
