/** The error for stored data that a later RSL version has written. */
import { RslError } from './errors.ts';

/**
 * Returns the RSL_INCOMPATIBLE error for data whose format `version` is above `supported`. Such
 * data is not corrupt, so the caller must not repair, skip or delete it. `what` names the data, and
 * `format` is a phrase such as `log format`.
 */
export const newerFormatError = (
  what: string,
  format: string,
  version: number,
  supported: number,
): RslError =>
  new RslError(
    'RSL_INCOMPATIBLE',
    `${what} has ${format} version ${version}, but this version of RSL supports only up to ` +
      `version ${supported}; use the version of RSL that wrote it, or a later one. ` +
      'The data is unchanged',
  );
