/** Replays the records of one replica (the owner) from a log that many replicas share. */
import { crc32 } from 'node:zlib';
import { CorruptionError } from '@rsl/core';
import { realTimers } from '@rsl/core/protocol';
import type { LogRecordVisitor, SlotIndexEntry } from '@rsl/storage';
import { ballotOf } from '../read/log-state.ts';
import { type LocatedValue, coalesceReads, readChunk, readRange } from '../read/log-reader.ts';
import { decodeRecord, forEachRecord, isSlotRecord, isLogRecordKind } from '../format/record.ts';
import { outcomesKind } from '../format/record.ts';
import { withPinnedSegments, type Segment } from '../read/segment.ts';
import { WriteGroupReader, type LoadedWriteGroup } from '../read/write-group-reader.ts';
import type { RecordOwner } from './record-owner.ts';
import type { LogLocation } from './append-locations.ts';
import type { SharedLogState } from './shared-log-state.ts';

/** Yield to the event loop after this many synchronous reads, so that other replicas can run. */
const readsPerYieldMax = 16;

export async function replayOwnerRecords(
  state: SharedLogState,
  owner: RecordOwner,
  target: LogRecordVisitor,
): Promise<void> {
  const { acceptor } = owner;
  const { visit, finish } = acceptor.startReplay(target);
  const segments = [...state.segments];
  const oldestSequence = (segments[0] as Segment).sequence;
  owner.appendLocations.dropBefore(oldestSequence);
  const locations = owner.appendLocations.toArray();
  const locateRelocated = (entries: Iterable<SlotIndexEntry>): LocatedValue[] =>
    [...entries]
      .filter(({ relocated, slot }) => relocated && slot >= acceptor.firstSlot)
      .map((location) => ({ segment: state.segmentAt(location.segment), location }));
  const relocatedValues = locateRelocated(owner.index.values());
  const relocatedOutcomes = locateRelocated(owner.outcomes.values());
  await withPinnedSegments(segments, async () => {
    // If some of the owner's records were in segment files that have been deleted, replay the
    // metadata from memory. Do this first, so that newer records override it.
    if (owner.hasAppendsBefore(oldestSequence))
      for (const record of acceptor.metadata.records()) visit(record);
    await replayRelocated(relocatedValues, visit);
    await replayRelocatedOutcomes(relocatedOutcomes, visit);
    await replayAppends(segments, owner, locations, visit);
    // If the end of the log was lost, recovery restored the metadata from a separate copy. That
    // copy may be newer than the records above, so replay it last.
    if (owner.hasRestoredMetadata) for (const record of acceptor.metadata.records()) visit(record);
  });
  finish();
}

/** Replays the values that compaction moved out of older segments. */
async function replayRelocated(
  locatedValues: readonly LocatedValue[],
  visit: LogRecordVisitor,
): Promise<void> {
  for (const chunk of coalesceReads(locatedValues)) {
    for (const { slot, ballot, value } of await readChunk(chunk)) {
      if (ballot === undefined) visit({ kind: 'decided', slot, value });
      else visit({ kind: 'vote', slot, vote: { ballot, value } });
    }
  }
}

/** Replays the `outcomes` records that compaction moved, except for the corrupt ones. */
async function replayRelocatedOutcomes(
  located: readonly LocatedValue[],
  visit: LogRecordVisitor,
): Promise<void> {
  for (const { segment, values, end } of coalesceReads(located)) {
    const start = values[0]?.offset ?? end;
    const chunk = await readRange(segment.file, start, end);
    for (const { slot, offset, length, checksum } of values) {
      const bytes = chunk.slice(offset - start, offset - start + length);
      if (crc32(bytes) === checksum) visit({ kind: 'outcomes', slot, bytes });
    }
  }
}

async function replayAppends(
  segments: readonly Segment[],
  owner: RecordOwner,
  locations: readonly LogLocation[],
  visit: LogRecordVisitor,
): Promise<void> {
  const oldestSequence = (segments[0] as Segment).sequence;
  let reader: WriteGroupReader | undefined;
  try {
    for (const { segment: sequence, offset } of locations) {
      if (reader?.segment.sequence !== sequence) {
        reader?.close();
        reader = new WriteGroupReader(segments[sequence - oldestSequence] as Segment);
      }
      replayAppend(reader.segment, owner, offset, reader.loadWriteGroup(offset), visit);
      if (reader.readCount >= readsPerYieldMax) {
        reader.readCount = 0;
        await realTimers.yieldToEvents();
      }
    }
  } finally {
    reader?.close();
  }
}

function replayAppend(
  { sequence, file }: Segment,
  owner: RecordOwner,
  offset: number,
  { memory, at, header, corruptRecords }: LoadedWriteGroup,
  visit: LogRecordVisitor,
): void {
  // An owner that gets a new store ID becomes a new acceptor. Its earlier promises and undecided
  // votes no longer bind it, so skip them.
  const isFromOldStoreId = owner.hadOldStoreIdAt({ segment: sequence, offset });
  // The callback returns true to continue with the next record.
  forEachRecord(memory, at, header, (stored) => {
    if (stored.ownerId !== owner.id || !isLogRecordKind(stored.kind)) return true;
    if (isSlotRecord(stored)) {
      const { slot } = stored;
      const ballot = ballotOf(stored, memory);
      if (!owner.acceptor.isRetained(slot, ballot, isFromOldStoreId)) return true;
      if (corruptRecords.has(stored.at)) {
        // The value is corrupt, so record the loss instead of replaying the value.
        const fileOffset = header.offset + stored.valueAt - at;
        owner.markLost(slot, ballot, { segment: sequence, offset: fileOffset });
        return true;
      }
    }
    const record = decodeRecord(memory, stored);
    if (record === undefined && stored.kind === outcomesKind) return true; // It is corrupt.
    if (record === undefined) throw new CorruptionError(file, offset, 'malformed record');
    if (!(isFromOldStoreId && record.kind === 'promise')) visit(record);
    return true;
  });
}
