/**
 * Summarizes a log for a migration to another store. The summary omits the slots' values, which the
 * migration reads in batches afterwards.
 */
import { type Ballot, higherBallot, zeroBallot } from '../paxos/ballot.ts';
import { SlotRanges } from '../paxos/learning/slot-ranges.ts';
import type {
  LogRecord,
  LogRecordKind,
  LogMigration,
  OutcomesRecord,
} from '../paxos/log-record.ts';
import type { Slot } from '../paxos/slot.ts';
import type { LogInfo, LogStore } from '../ports/log-store.ts';
import { applyMigration } from './migrated-log.ts';

export interface LogSummary {
  readonly log: LogStore;
  readonly location: string;
  /** The result of `log.recover`, adjusted for an earlier migration, if there was one. */
  readonly info: LogInfo;
  readonly migration: LogMigration | undefined;
  readonly isEmpty: boolean;
  readonly promised: Ballot;
  readonly decidedThrough: Slot;
  readonly startCount: number;
  /** The slots that have a value. */
  readonly slots: SlotRanges;
  /** The distinct `outcomes` records of the slots that are not truncated, keyed by content. */
  readonly outcomes: ReadonlyMap<string, OutcomesRecord>;
  /** The current record of each kind that has no field above, such as `configuration`. */
  readonly metadata: ReadonlyMap<LogRecordKind, LogRecord>;
}

export async function summarizeLog(log: LogStore, location: string): Promise<LogSummary> {
  const slots = new SlotRanges();
  const metadata = new Map<LogRecordKind, LogRecord>();
  const outcomes = new Map<string, OutcomesRecord>();
  const totals = { isEmpty: true, promised: zeroBallot, decidedThrough: 0 };
  let migration: LogMigration | undefined;
  const rawInfo = await log.recover((record) => {
    totals.isEmpty = false;
    if (record.kind === 'vote') totals.promised = higherBallot(totals.promised, record.vote.ballot);
    if (record.kind === 'vote' || record.kind === 'decided') slots.add(record.slot);
    else if (record.kind === 'promise')
      totals.promised = higherBallot(totals.promised, record.ballot);
    else if (record.kind === 'decided-through')
      totals.decidedThrough = Math.max(totals.decidedThrough, record.slot);
    else if (record.kind === 'migration') migration = record.migration;
    else if (record.kind === 'outcomes') outcomes.set(contentOf(record), record);
    else if (rankOf(record) >= rankOf(metadata.get(record.kind))) metadata.set(record.kind, record);
  });
  for (const [key, { slot }] of outcomes) if (slot < rawInfo.firstSlot) outcomes.delete(key);
  const lastStart = metadata.get('start');
  const startCount = lastStart?.kind === 'start' ? lastStart.count : 0;
  const info = applyMigration(rawInfo, migration, startCount);
  return { log, location, info, migration, startCount, slots, outcomes, metadata, ...totals };
}

const contentOf = ({ slot, bytes }: OutcomesRecord): string =>
  `${slot} ${Buffer.from(bytes).toString('latin1')}`;

/**
 * Returns a number that orders records of the same kind. The record with the highest number is the
 * current one, and the newest record wins a tie.
 */
function rankOf(record: LogRecord | undefined): number {
  if (record?.kind === 'configuration') return record.membership.number;
  if (record?.kind === 'lease') return record.leaseMs;
  return record?.kind === 'start' ? record.count : 0;
}
