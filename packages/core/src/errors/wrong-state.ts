/** The error for a state machine whose own storage holds a state that the replica cannot use. */
import { RslError } from './errors.ts';

/** `problem` completes the sentence "the state machine's stored state …". */
export function wrongStateError(problem: string): RslError {
  const advice =
    "check that the replica has the right data directory and log. Moving the state machine's " +
    'files away lets it start, but without any data that only those files hold. To keep that ' +
    'data, import it into a new group with `rsl import` (for SQLite) or the ' +
    '`edit` option of createSnapshot()';
  const message = `the state machine's stored state ${problem}; ${advice}`;
  return new RslError('RSL_WRONG_STATE', message);
}
