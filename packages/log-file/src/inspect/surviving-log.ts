/** Reads a surviving member's log for disaster recovery, treating its last votes as decided. */
import type { DecidedLog, Slot, SnapshotMeta } from '@rsl/core/protocol';
import { abandonedStoreError } from '../format/successor.ts';
import { type DecidedLogOptions, FileDecidedLog, scanValues } from './decided-log.ts';
import { TailVotes } from './tail-votes.ts';

/** The log of a member whose group has permanently lost its majority. */
export interface SurvivingLog extends DecidedLog {
  /**
   * The last slot known to be decided. Later slots, up to `decidedThrough`, hold this store's
   * votes, which are the only remaining evidence of what a majority may have decided.
   */
  readonly knownThrough: Slot;
  /** The number of slots after `decidedThrough` that have a value but are left out. */
  readonly omittedSlots: number;
}

/** Options for `survivingLog`. */
export interface SurvivingLogOptions extends DecidedLogOptions {
  /** The member's newest snapshot, which may be ahead of the log. */
  readonly snapshot?: Pick<SnapshotMeta, 'membership' | 'slot'> | undefined;
}

/**
 * Like `decidedLog`, but treats the votes at the end of the log as decided. This is safe only if
 * the group will never have a majority again, and anything else that the other members decided is
 * lost. Rejects with `RSL_WRONG_STORE` if the store has already been abandoned.
 */
export async function survivingLog(
  directory: string,
  { group, snapshot }: SurvivingLogOptions = {},
): Promise<SurvivingLog> {
  const votes = new TailVotes();
  const scan = await scanValues(directory, group, (record) => votes.apply(record));
  const { identity, knownThrough: logThrough, locations, store } = scan;
  if (identity?.successor !== undefined) throw abandonedStoreError(directory, identity.successor);
  if (snapshot !== undefined) votes.addConfiguration(snapshot.membership);
  const knownThrough = Math.max(logThrough, snapshot?.slot ?? 0);
  const through = votes.findLastContiguousSlot(knownThrough);
  const omittedSlots = votes.countAfter(through);
  // If the snapshot is ahead of the log, votes below it may differ from what was decided.
  const firstSlot = knownThrough > logThrough ? knownThrough + 1 : store.firstSlot;
  const log = new FileDecidedLog(directory, { ...store, firstSlot }, locations, through);
  return Object.assign(log, { knownThrough, omittedSlots });
}
