/** Holds the outcome of a read until the replica may reveal it; see `Replica.confirm`. */
import type { CallOptions, Replica } from '../../api/api.ts';

/**
 * Calls `read` now, and returns its result or throws its error, through a promise if the replica
 * must hold them first. The result must not share anything with the state that a slot can change.
 */
export function readConfirmed<T>(
  replica: Pick<Replica, 'confirm'>,
  options: CallOptions,
  read: () => T,
): T | Promise<T> {
  let result: T;
  try {
    result = read();
  } catch (error) {
    const confirmation = replica.confirm(options);
    if (confirmation === undefined) throw error;
    return confirmation.then(() => Promise.reject(error));
  }
  return replica.confirm(options)?.then(() => result) ?? result;
}
