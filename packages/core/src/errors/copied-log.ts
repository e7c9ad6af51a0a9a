/** The error for a log whose files are a copy. */
import { RslError } from './errors.ts';

/** Returns the RSL_WRONG_STORE error with which a replica refuses the copied log at `location`. */
export const copiedLogError = (location: string): RslError =>
  new RslError(
    'RSL_WRONG_STORE',
    `${location} is a copy, which may be outdated, and whose original may still be in use. If ` +
      'you moved the data of a stopped member, and will never use the original again, start ' +
      'once with `log: { moved: true }` or --moved. To use the data for a separate group, such ' +
      'as a test, or if a majority is lost, run `rsl recover --data COPY --to NEW`. Otherwise ' +
      'start with the original or, if a majority of the voters runs without this member, with ' +
      'an empty data directory',
  );
