/** Copies the contents of one log to another, and compares the two, one batch at a time. */
import { isDeepStrictEqual } from 'node:util';
import { membershipToJson } from '../codec/membership-json.ts';
import { CorruptionError } from '../errors/errors.ts';
import type { LogRecord, OutcomesRecord } from '../paxos/log-record.ts';
import type { Slot } from '../paxos/slot.ts';
import type { StoredValue } from '../ports/log-store.ts';
import type { LogSummary } from './log-summary.ts';
import { appendDurably } from './migrated-log.ts';

const batchBytesMax = 256 * 1024;
const batchSlotsMax = 1024;
/** At about 4 KiB per `outcomes` record at most, this many are about `batchBytesMax`. */
const batchOutcomesMax = 64;

/** Called with the last slot of each batch. */
type OnBatch = (slot: Slot) => void;

/**
 * Copies `source` to `target`. The target may already hold decided slots, which are skipped, but it
 * must hold no promise or undecided vote.
 */
export async function copyLog(
  source: LogSummary,
  target: LogSummary,
  onBatch: OnBatch,
): Promise<void> {
  const { decidedThrough, info, metadata, promised } = source;
  target.log.truncate(info.firstSlot); // Start at the same slot as the source.
  await appendDurably(target.log, [{ kind: 'promise', ballot: promised }, ...metadata.values()]);
  for await (const { values, through } of readBatches(source, target.decidedThrough + 1)) {
    // End each batch with a `decided-through` record, to limit memory use when the log is next
    // opened. Recovery keeps each value in memory until such a record marks it as decided.
    const slot = Math.min(through, decidedThrough);
    await appendDurably(target.log, [...values.map(toRecord), { kind: 'decided-through', slot }]);
    onBatch(through);
  }
  await appendDurably(target.log, [{ kind: 'decided-through', slot: decidedThrough }]);
  // Copy these last. A log frees its oldest space first, so the record of a high slot would keep
  // all the values after it from being freed.
  const outcomes = findMissingOutcomes(source, target);
  for (let i = 0; i < outcomes.length; i += batchOutcomesMax)
    await appendDurably(target.log, outcomes.slice(i, i + batchOutcomesMax));
}

const findMissingOutcomes = (source: LogSummary, target: LogSummary): OutcomesRecord[] =>
  [...source.outcomes].filter(([key]) => !target.outcomes.has(key)).map(([, record]) => record);

const toRecord = ({ ballot, slot, value }: StoredValue): LogRecord =>
  ballot === undefined
    ? { kind: 'decided', slot, value }
    : { kind: 'vote', slot, vote: { ballot, value } };

async function* readBatches({ location, log, slots }: LogSummary, firstSlot: Slot) {
  for (const range of slots.ranges) {
    for (let from = Math.max(range.from, firstSlot); from <= range.through; ) {
      const to = Math.min(range.through, from + batchSlotsMax - 1);
      const values = await log.read(from, to, batchBytesMax);
      if (values.length === 0) throw new CorruptionError(location, 0, `slot ${from} is missing`);
      yield { values, from, through: from + values.length - 1 };
      from += values.length;
    }
  }
}

/** Compares the contents of the logs. Describes the first difference, if any. */
export async function findDifference(
  source: LogSummary,
  target: LogSummary,
  onBatch: OnBatch,
): Promise<string | undefined> {
  const [expected, actual] = [propertiesToCompare(source), propertiesToCompare(target)];
  for (const name of Object.keys({ ...expected, ...actual }))
    if (!isDeepStrictEqual(expected[name], actual[name])) return name;
  const [missing] = findMissingOutcomes(source, target);
  if (missing !== undefined) return `outcomes record of slot ${missing.slot}`;
  for await (const { values, from, through } of readBatches(source, 1)) {
    const copies: StoredValue[] = [];
    for (const { ballot, slot, value } of values) {
      // Read more once `copies` is used up, because a read may return only part of the batch.
      if (slot - from === copies.length)
        copies.push(...(await target.log.read(slot, through, batchBytesMax)));
      const copy = copies[slot - from];
      if (copy === undefined || Buffer.compare(copy.value.bytes, value.bytes) !== 0)
        return `value of slot ${slot}`;
      if (slot > source.decidedThrough && !isDeepStrictEqual(copy.ballot, ballot))
        return `ballot of slot ${slot}`;
    }
    onBatch(through);
  }
  return undefined;
}

function propertiesToCompare(summary: LogSummary): Record<string, unknown> {
  const { damaged, firstSlot, lostTail, position, store } = summary.info;
  const records = [...summary.metadata].map(([kind, record]) => [
    `${kind} record`,
    'membership' in record ? membershipToJson(record.membership) : record,
  ]);
  return {
    ...Object.fromEntries(records),
    'store ID': store,
    position,
    promise: summary.promised,
    'first slot': firstSlot,
    'decided prefix': summary.decidedThrough,
    'set of stored slots': summary.slots.ranges,
    'number of corrupt values': damaged.size,
    'lost tail': lostTail,
  };
}
