/** Lets a command's cost estimate, which must not throw, call a parser that may throw. */
import { CommandError, type StateCommand } from '../command.ts';

type Estimate = Exclude<StateCommand['estimate'], string>;

/** Wraps `estimate` to ignore CommandError. The command reports the error when it executes. */
export function ignoreRejection(estimate: Estimate): Estimate {
  return (keyspace, args, work) => {
    try {
      estimate(keyspace, args, work);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
    }
  };
}
