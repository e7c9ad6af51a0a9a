/** The error for a replica that starts with a truncated log but without the `snapshots` option. */
import type { Slot } from '../paxos/slot.ts';
import { LogTruncatedError } from './errors.ts';

export function missingSnapshotsError(slot: Slot, firstSlot: Slot): LogTruncatedError {
  const problem = 'only a snapshot has the earlier slots, but this replica has no snapshots option';
  const advice = 'add the option, which loads a local snapshot or fetches one from a member';
  return new LogTruncatedError(slot, firstSlot, `${problem}; ${advice}`);
}
