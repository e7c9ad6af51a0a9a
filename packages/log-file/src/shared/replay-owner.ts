/** Replays one owner's records from a shared log, reading only that owner's append groups. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { CorruptionError } from '@rsl/core';
import { type LogRecordVisitor, type SlotIndexEntry, trackPromise } from '@rsl/storage';
import { ballotOf } from '../read/log-state.ts';
import { type LocatedValue, coalesceReads, readChunk } from '../read/log-reader.ts';
import { decodeRecord, forEachRecord, isSlotRecord, leaseKind } from '../format/record.ts';
import { withPinnedSegments, type Segment } from '../read/segment.ts';
import { AppendReader, type LoadedGroup } from '../read/append-reader.ts';
import type { Owner } from './owner.ts';
import type { LogLocation } from './append-locations.ts';
import type { SharedLogState } from './shared-log-state.ts';

/** The number of synchronous reads between yields to the event loop. */
const readsPerTurnMax = 16;

export async function replayOwnerRecords(
  state: SharedLogState,
  owner: Owner,
  target: LogRecordVisitor,
): Promise<void> {
  const { visit, finish } = trackPromise(target);
  const segments = [...state.segments];
  const oldest = (segments[0] as Segment).sequence;
  owner.appendLocations.dropBefore(oldest);
  const locations = owner.appendLocations.toArray();
  const copies = [...owner.index.values()].filter(
    ({ copied, slot }) => copied && slot >= owner.requestedFirstSlot,
  );
  await withPinnedSegments(segments, async () => {
    // Replay the state from reclaimed segments first, so that the remaining records override it.
    if (owner.hasRecordsBefore(oldest))
      for (const record of owner.retained.records()) visit(record);
    await replayCopies(state, copies, visit);
    await replayAppends(segments, owner, locations, visit);
  });
  finish(owner.retained.promise);
}

async function replayCopies(
  state: SharedLogState,
  copies: readonly SlotIndexEntry[],
  visit: LogRecordVisitor,
): Promise<void> {
  const located = copies.map(
    (location): LocatedValue => ({ segment: state.segmentAt(location.segment), location }),
  );
  for (const chunk of coalesceReads(located)) {
    for (const { slot, ballot, value } of await readChunk(chunk)) {
      if (ballot === undefined) visit({ kind: 'decided', slot, value });
      else visit({ kind: 'vote', slot, vote: { ballot, value } });
    }
  }
}

/** Yields regularly, so that one starting replica does not stall the others in the process. */
async function replayAppends(
  segments: readonly Segment[],
  owner: Owner,
  locations: readonly LogLocation[],
  visit: LogRecordVisitor,
): Promise<void> {
  const oldest = (segments[0] as Segment).sequence;
  let reader: AppendReader | undefined;
  try {
    for (const { segment: sequence, offset } of locations) {
      if (reader?.segment.sequence !== sequence) {
        reader?.close();
        reader = new AppendReader(segments[sequence - oldest] as Segment);
      }
      replayGroup(reader.segment, owner, offset, reader.readGroupAt(offset), visit);
      if (reader.readCount >= readsPerTurnMax) {
        reader.readCount = 0;
        await nextTurn();
      }
    }
  } finally {
    reader?.close();
  }
}

function replayGroup(
  { sequence, file }: Segment,
  owner: Owner,
  offset: number,
  { memory, at, header, lost }: LoadedGroup,
  visit: LogRecordVisitor,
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
        // The value may have been lost since the log was opened.
        const valueAt = header.offset + stored.valueAt - at;
        owner.markLost(slot, ballot, { segment: sequence, offset: valueAt });
        return true;
      }
    }
    const record = decodeRecord(memory, stored);
    if (record === undefined) throw new CorruptionError(file, offset, 'malformed record');
    if (!(isFormer && record.kind === 'promise')) visit(record);
    return true;
  });
}
