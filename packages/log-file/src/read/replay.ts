/**
 * Replays a log record by record, without loading it all into memory. The log consists of segment
 * files, which contain write groups (atomic appends) of records.
 */
import { CorruptionError } from '@rsl/core';
import type { ByteView, LogRecordVisitor } from '@rsl/storage';
import { ballotOf, type LogState } from './log-state.ts';
import type { StoredRecord } from '../format/record.ts';
import { blockBytes, decodeRecord, forEachRecord, isSlotRecord } from '../format/record.ts';
import { findIntactValues } from './recover.ts';
import { withPinnedSegments, type Segment } from './segment.ts';
import { SegmentReader, type WriteGroupVisitor } from './segment-reader.ts';

/** Calls `visit` for each record, and keeps the segments from being deleted meanwhile. */
export const replayRecords = (state: LogState, visit: LogRecordVisitor): Promise<void> =>
  withPinnedSegments([...state.segments], () => replaySegments(state, visit));

async function replaySegments(state: LogState, visit: LogRecordVisitor): Promise<void> {
  const { acceptor } = state;
  const replay = acceptor.startReplay(visit);
  for (const [i, segment] of [...state.segments].entries()) {
    // A background write may extend the segment, so read only up to its current durable end.
    const { end } = segment;
    const visitor: WriteGroupVisitor = (memory, offset, header, corruptOffsets) => {
      // Each segment starts with a copy of the earlier metadata (the carry-over). Replay that copy
      // only in the first segment, or if the records just before the segment were lost.
      if (i > 0 && header.isCarryOver && !segment.header.followsLostTail) return;
      forEachRecord(memory, offset, header, (stored) => {
        replayRecord(state, segment, memory, stored, corruptOffsets.has(stored.at), replay.visit);
        return true; // Continue with the next record.
      });
    };
    const reader = await SegmentReader.open(segment);
    try {
      const { firstWriteGroupNumber } = segment.header;
      // Start after the segment's header, which fills the first block.
      const scan = await reader.scan(blockBytes, firstWriteGroupNumber, visitor, end);
      if (scan.end < end) throw new CorruptionError(segment.file, scan.offset, scan.problem);
    } finally {
      await reader.close();
    }
  }
  // If the replay marked values as lost, look for intact copies elsewhere in the log.
  if (acceptor.lost.size > 0) await findIntactValues(state);
  replay.finish();
}

function replayRecord(
  state: LogState,
  segment: Segment,
  memory: ByteView,
  stored: StoredRecord,
  isCorrupt: boolean,
  visit: LogRecordVisitor,
): void {
  if (isSlotRecord(stored)) {
    const ballot = ballotOf(stored, memory);
    if (!state.acceptor.isRetained(stored.slot, ballot, state.hasOldStoreId(segment))) return;
    // Mark a corrupt value as lost. The damage may have occurred since the log was opened.
    if (isCorrupt) return state.acceptor.lost.markLost(stored.slot, ballot);
  }
  const record = decodeRecord(memory, stored);
  // A log that gets a new store ID becomes a new acceptor, which is not bound by earlier promises.
  const isObsoletePromise = record?.kind === 'promise' && state.hasOldStoreId(segment);
  if (record !== undefined && !isObsoletePromise) visit(record);
}
