/** Reads back what one replica group has stored: its own appends, and nothing of the others. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { CorruptionError } from '@rsl/core';
import { type Ballot, compareBallots, type LogRecord } from '@rsl/core/protocol';
import type { SlotIndexEntry } from '@rsl/storage';
import { ballotOf } from '../read/log-state.ts';
import { type LocatedValue, coalesceReads, readChunk } from '../read/log-reader.ts';
import { decodeRecord, forEachRecord, isSlotRecord, leaseKind } from '../format/record.ts';
import { withPinnedSegments, type Segment } from '../read/segment.ts';
import { AppendReader, type LoadedGroup } from '../read/append-reader.ts';
import type { Owner } from './owner.ts';
import type { LogLocation } from './append-locations.ts';
import type { SharedLogState } from './shared-log-state.ts';

type Visit = (record: LogRecord) => void;

/** Until the event loop turns. */
const readsAtOnceMax = 16;

export async function replayOwnerRecords(
  state: SharedLogState,
  owner: Owner,
  visit: Visit,
): Promise<void> {
  let promise: Ballot | undefined;
  const noting: Visit = (record) => {
    const ballot = ballotIn(record);
    if (ballot !== undefined && isHigher(ballot, promise)) promise = ballot;
    visit(record);
  };
  const segments = [...state.segments];
  const oldest = (segments[0] as Segment).sequence;
  owner.appendLocations.dropBefore(oldest);
  const places = owner.appendLocations.toArray();
  const copies = [...owner.index.values()].filter(
    ({ copied, slot }) => copied && slot >= owner.requestedFirstSlot,
  );
  await withPinnedSegments(segments, async () => {
    // What stood in segments that have left is older than whatever else there is.
    if (owner.hasRecordsBefore(oldest))
      for (const record of owner.retained.records()) noting(record);
    await visitCopies(state, copies, noting);
    await visitAppends(segments, owner, places, noting);
  });
  // A vote raises the promise (P1), also one whose slot is forgotten, or whose value is lost.
  const { promise: kept } = owner.retained;
  if (kept !== undefined && isHigher(kept, promise)) visit({ kind: 'promise', ballot: kept });
}

async function visitCopies(
  state: SharedLogState,
  copies: readonly SlotIndexEntry[],
  visit: Visit,
): Promise<void> {
  const found = copies.map(
    (location): LocatedValue => ({ segment: state.segmentAt(location.segment), location }),
  );
  for (const piece of coalesceReads(found)) {
    for (const { slot, ballot, value } of await readChunk(piece)) {
      if (ballot === undefined) visit({ kind: 'decided', slot, value });
      else visit({ kind: 'vote', slot, vote: { ballot, value } });
    }
  }
}

/** Others go on while one group starts: it does not hold them up for more than a few reads. */
async function visitAppends(
  segments: readonly Segment[],
  owner: Owner,
  places: readonly LogLocation[],
  visit: Visit,
): Promise<void> {
  const oldest = (segments[0] as Segment).sequence;
  let reader: AppendReader | undefined;
  try {
    for (const { segment: sequence, offset } of places) {
      if (reader?.segment.sequence !== sequence) {
        reader?.close();
        reader = new AppendReader(segments[sequence - oldest] as Segment);
      }
      visitGroup(reader.segment, owner, offset, reader.readGroupAt(offset), visit);
      if (reader.readCount >= readsAtOnceMax) {
        reader.readCount = 0;
        await nextTurn();
      }
    }
  } finally {
    reader?.close();
  }
}

function visitGroup(
  { sequence, file }: Segment,
  owner: Owner,
  offset: number,
  { memory, at, header, lost }: LoadedGroup,
  visit: Visit,
): void {
  const isFormer = owner.isFormerIncarnation({ segment: sequence, offset });
  forEachRecord(memory, at, header, (stored) => {
    if (stored.owner !== owner.number || stored.kind > leaseKind) return true;
    if (isSlotRecord(stored)) {
      const { slot } = stored;
      const ballot = ballotOf(stored, memory);
      if (slot < owner.requestedFirstSlot) return true;
      if (isFormer && ballot !== undefined && slot > owner.formerThrough) return true;
      if (lost.has(stored.at)) {
        // It may have been lost since the log was opened.
        const valueAt = header.offset + stored.valueAt - at;
        owner.markLost(slot, ballot, { segment: sequence, offset: valueAt });
        return true;
      }
    }
    const record = decodeRecord(memory, stored);
    if (record === undefined) throw new CorruptionError(file, offset, 'a record cannot be read');
    if (!(isFormer && record.kind === 'promise')) visit(record);
    return true;
  });
}

function ballotIn(record: LogRecord): Ballot | undefined {
  if (record.kind === 'promise') return record.ballot;
  return record.kind === 'vote' ? record.vote.ballot : undefined;
}

const isHigher = (ballot: Ballot, than: Ballot | undefined): boolean =>
  than === undefined || compareBallots(ballot, than) > 0;
