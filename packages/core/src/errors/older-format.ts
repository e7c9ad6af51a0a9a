/** The error for stored data from before the first released version of RSL. */
import { RslError } from './errors.ts';

/**
 * Returns the RSL_INCOMPATIBLE error for data in a format that no released version has written.
 * `what` names the data. It is not corrupt, so the caller must not repair, skip or delete it.
 */
export const olderFormatError = (what: string): RslError =>
  new RslError(
    'RSL_INCOMPATIBLE',
    `${what} has a format from before commit 0fd7b2993, the oldest version of RSL whose data ` +
      'this one reads. The data is unchanged. Read the state with the version that wrote it, as ' +
      'through a query, and pass it to `createSnapshot` for a new group; see "Starting from ' +
      'existing data" in the README of @rsl/node',
  );
