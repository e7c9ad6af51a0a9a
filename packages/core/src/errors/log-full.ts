/** What a replica tells callers and operators when logs run out of space. */
import { RslError } from './errors.ts';

/**
 * Returns advice for a full log. `hasCompaction` is true if a feature such as snapshots compacts
 * the replica's log.
 */
export const logFullAdvice = (hasCompaction: boolean): string =>
  hasCompaction
    ? 'writes resume once a snapshot has made room; if this lasts, free or add disk space. ' +
      'To shrink the state instead, stop all writers, save a snapshot on each ' +
      'member (saveNow or SAVE), and then run commands that delete data'
    : 'nothing truncates the log, so add snapshots() from @rsl/snapshot to the options of every ' +
      'member, or add disk space';

export const logFullError = (hasCompaction: boolean): RslError =>
  new RslError(
    'RSL_STORAGE_FULL',
    'the log is full on this replica, on the leader, or on too many members (see their log-full ' +
      `alarms); ${logFullAdvice(hasCompaction)}`,
  );
