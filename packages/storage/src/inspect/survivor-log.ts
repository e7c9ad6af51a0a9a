/**
 * Reads a surviving member's log for disaster recovery, treating its last votes as decided.
 *
 * A vote may be for a command that was acknowledged, so omitting it could lose that command. If the
 * command was never decided, executing it is harmless, because its caller knows no outcome.
 */
import type { Slot } from '@rsl/core';
import {
  checkOptionNames,
  type DecidedLog,
  type OptionNames,
  type SnapshotMeta,
} from '@rsl/core/protocol';
import { abandonedStoreError } from './successor.ts';
import type { InspectableLog } from './report.ts';
import { type DecidedLogOptions, ScannedLog, scanValues } from './decided-log.ts';
import { TailVotes } from './tail-votes.ts';

/** The log of a surviving member of a group that has permanently lost its majority. */
export interface SurvivorLog extends DecidedLog {
  /**
   * The last slot known to be decided. In the later slots, up to `decidedThrough`, the recovery
   * assumes that this member's votes were decided.
   */
  readonly knownThrough: Slot;
  /**
   * The number of slots after `decidedThrough` that have a value but are left out of the recovery,
   * for example because an earlier slot has no value.
   */
  readonly omittedSlots: number;
}

/** Options for opening a `SurvivorLog`. */
export interface SurvivorLogOptions extends DecidedLogOptions {
  /** The member's newest snapshot, which may be ahead of the log. */
  readonly snapshot?: Pick<SnapshotMeta, 'membership' | 'slot'> | undefined;
}

const optionNames: OptionNames<SurvivorLogOptions> = {
  group: true,
  snapshot: true,
  onProgress: true,
};

/** Opens a surviving member's log. Safe only if the group will never have a majority again. */
export async function readSurvivorLog(
  source: InspectableLog,
  options: SurvivorLogOptions,
): Promise<SurvivorLog> {
  checkOptionNames(options, optionNames);
  const { location } = source;
  const { snapshot } = options;
  let votes = new TailVotes();
  const scan = await scanValues(source, options, (record) => {
    if (record.kind === 'owner-deleted') votes = new TailVotes();
    else votes.apply(record);
  });
  const { identity, knownThrough: logKnownThrough, store } = scan;
  if (identity?.successor !== undefined) throw abandonedStoreError(location, identity.successor);
  if (snapshot !== undefined) votes.addConfiguration(snapshot.membership);
  const knownThrough = Math.max(logKnownThrough, snapshot?.slot ?? 0);
  const assumedThrough = votes.findLastContiguousSlot(knownThrough);
  const omittedSlots = votes.countAfter(assumedThrough);
  // If the snapshot is ahead of the log, skip the slots that it covers: their votes may be stale.
  const firstSlot = knownThrough > logKnownThrough ? knownThrough + 1 : store.firstSlot;
  const log = new ScannedLog(source, { ...scan, store: { ...store, firstSlot } }, assumedThrough);
  return Object.assign(log, { knownThrough, omittedSlots });
}
