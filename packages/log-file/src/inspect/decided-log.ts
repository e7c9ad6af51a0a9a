/** Reads the decided values of a log directory in slot order, without modifying the log. */
import type { DecidedLog } from '@rsl/core/protocol';
import type { DecidedLogOptions, SurvivorLog, SurvivorLogOptions } from '@rsl/storage/inspect';
import { type InspectableLog, readDecidedLog, readSurvivorLog } from '@rsl/storage/inspect';
import { inspectLog } from './inspect-log.ts';

const logIn = (directory: string): InspectableLog => ({
  location: directory,
  inspect: (options) => inspectLog(directory, options),
});

/**
 * Opens the decided prefix of the log in `directory`, for `replay` in `@rsl/snapshot/offline`.
 * Rejects with the errors of `inspectLog`, and with `RSL_LOG_CORRUPT` if the log is damaged,
 * because an unreadable record might supersede an earlier vote. A log that only lacks its last
 * records is accepted, and a corrupt value fails only a `read` of its slot.
 */
export async function openDecidedLog(
  directory: string,
  options: DecidedLogOptions = {},
): Promise<DecidedLog> {
  return readDecidedLog(logIn(directory), options);
}

/**
 * Like `openDecidedLog`, but also treats the votes after the decided prefix as decided. It stops at
 * a gap, at an unfinished membership change, or at a vote left over from an earlier configuration.
 *
 * This is for disaster recovery, and is safe only if the group will never have a majority again.
 * Any decision that is missing from this log is lost. Rejects with `RSL_WRONG_STORE` if an earlier
 * recovery has marked this log as abandoned.
 */
export async function openSurvivorLog(
  directory: string,
  options: SurvivorLogOptions = {},
): Promise<SurvivorLog> {
  return readSurvivorLog(logIn(directory), options);
}
