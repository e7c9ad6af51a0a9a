/** Checks which replica a log belongs to, without reading its records. */
import { readIdentity } from '../format/directory.ts';

/**
 * Throws RSL_WRONG_STORE if the log in `directory` belongs to another group or replica. Also throws
 * if the log's identity file is missing or corrupt, or if the log was abandoned during disaster
 * recovery. Safe to call while the log is in use.
 */
export function checkLogOwner(
  directory: string,
  owner: { readonly group: string; readonly self: number },
): void {
  readIdentity(directory, owner);
}
