/** The error for a state machine whose own storage holds a state that the replica cannot use. */
import { RslError } from './errors.ts';

/** `problem` completes the sentence "the state machine's stored state …". */
export function wrongStateError(problem: string): RslError {
  const advice =
    'if the replica has the right data directory, move away the files in which the state machine ' +
    'keeps its state, and start again';
  const message = `the state machine's stored state ${problem}; ${advice}`;
  return new RslError('RSL_WRONG_STATE', message);
}
