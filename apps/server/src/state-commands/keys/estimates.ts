/** Lets an estimate, which must not throw, use the parser of its command. */
import { CommandError, type StateCommand } from '../command.ts';

type Estimate = Exclude<StateCommand['estimate'], string>;

/** A command that its parser rejects does no work. It gets the error when it executes. */
export function ignoreRejection(estimate: Estimate): Estimate {
  return (keyspace, args, work) => {
    try {
      estimate(keyspace, args, work);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
    }
  };
}
