/** A helper for cost estimates, which must not throw even if a command's arguments are invalid. */
import { CommandError, type StateCommand } from '../command.ts';

type Estimate = Exclude<StateCommand['estimate'], string>;

/** Wraps `estimate` to ignore CommandError. The command reports the error when it executes. */
export function ignoreCommandErrors(estimate: Estimate): Estimate {
  return (keyspace, args, work) => {
    try {
      estimate(keyspace, args, work);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      work.failureCount++;
    }
  };
}
