import type { DecidedLog, Slot, SnapshotMeta } from '@rsl/core/protocol';
import { abandonedStoreError } from '../format/successor.ts';
import { type DecidedLogOptions, FileDecidedLog, scanValues } from './decided-log.ts';
import { TailVotes } from './tail-votes.ts';

/** The log of a member whose group has lost its majority for good. */
export interface SurvivingLog extends DecidedLog {
  /**
   * The last slot that is known to be decided. Those behind it, through `decidedThrough`, have this
   * store's vote: all that is left to tell what a majority may have decided there (P4).
   */
  readonly knownThrough: Slot;
  /** Later slots that have a value here and do not count: one before them has none. */
  readonly omittedSlots: number;
}

/** Nothing of it is needed. */
export interface SurvivingLogOptions extends DecidedLogOptions {
  /** The newest one beside it: the log may have nothing of what that reflects. */
  readonly snapshot?: Pick<SnapshotMeta, 'membership' | 'slot'> | undefined;
}

/**
 * A log as `decidedLog` gives it, with the votes at its end taken for decided. That is right only
 * if no majority of its group will ever be there again: what the others decided instead, or went
 * on with, is lost (S9). RSL_WRONG_STORE if it was given up before.
 */
export async function survivingLog(
  directory: string,
  { group, snapshot }: SurvivingLogOptions = {},
): Promise<SurvivingLog> {
  const votes = new TailVotes();
  const read = await scanValues(directory, group, (record) => votes.apply(record));
  const { identity, knownThrough: known, locations, store } = read;
  if (identity?.successor !== undefined) throw abandonedStoreError(directory, identity.successor);
  if (snapshot !== undefined) votes.addConfiguration(snapshot.membership);
  const knownThrough = Math.max(known, snapshot?.slot ?? 0);
  const through = votes.findLastContiguousSlot(knownThrough);
  const leftOut = votes.countAfter(through);
  // Below a snapshot that the log does not reach nobody knows which of its votes were right.
  const firstSlot = knownThrough > known ? knownThrough + 1 : store.firstSlot;
  const log = new FileDecidedLog(directory, { ...store, firstSlot }, locations, through);
  return Object.assign(log, { knownThrough, omittedSlots: leftOut });
}
