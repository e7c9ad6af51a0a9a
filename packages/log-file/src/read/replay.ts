/** Reads back what is stored, record by record, never the log as a whole. */
import { CorruptionError } from '@rsl/core';
import { type Ballot, compareBallots, type LogRecord } from '@rsl/core/protocol';
import type { ByteView } from '@rsl/storage';
import { ballotOf, type LogState } from './log-state.ts';
import {
  blockBytes,
  decodeRecord,
  forEachRecord,
  isSlotRecord,
  type StoredGroupHeader,
  type StoredRecord,
} from '../format/record.ts';
import { findIntactCopies } from './recover.ts';
import { withPinnedSegments, type Segment } from './segment.ts';
import { SegmentReader, type GroupVisitor } from './segment-reader.ts';

type Visit = (record: LogRecord) => void;

/** A mark that is written meanwhile could let segments go. */
export const replayRecords = (state: LogState, visit: Visit): Promise<void> =>
  withPinnedSegments([...state.segments], () => visitAll(state, visit));

async function visitAll(state: LogState, visit: Visit): Promise<void> {
  const known = state.lost.size;
  let promise: Ballot | undefined;
  const noting: Visit = (record) => {
    const ballot = ballotIn(record);
    if (ballot !== undefined && isHigher(ballot, promise)) promise = ballot;
    visit(record);
  };
  for (const [i, segment] of [...state.segments].entries()) {
    // A mark may be written while we read; then we may see it, or not, or a part of it.
    const { end } = segment;
    const reader = await SegmentReader.open(segment);
    try {
      const visitGroup: GroupVisitor = (memory, at, header, lost) => {
        // Later segments repeat what the records before them have said already.
        if (i === 0 || !header.isCarryOver)
          visitStored(state, segment, memory, at, header, lost, noting);
      };
      const { firstGroupNumber } = segment.header;
      const good = await reader.scanGroups(blockBytes, firstGroupNumber, visitGroup, end);
      if (good.end < end) throw new CorruptionError(segment.file, good.offset, good.problem);
    } finally {
      await reader.close();
    }
  }
  if (state.lost.size > known) await findIntactCopies(state);
  // A vote raises the promise (P1), also one whose slot is forgotten, or whose value is lost.
  if (state.promise !== undefined && isHigher(state.promise, promise)) {
    visit({ kind: 'promise', ballot: state.promise });
  }
}

function visitStored(
  state: LogState,
  segment: Segment,
  memory: ByteView,
  at: number,
  header: StoredGroupHeader,
  lost: ReadonlySet<number>,
  visit: Visit,
): void {
  forEachRecord(memory, at, header, (stored) => {
    if (!isStillOurs(state, segment, memory, stored)) return true;
    if (lost.has(stored.at)) {
      // It may have been lost since the log was opened.
      state.lost.markLost(stored.slot, ballotOf(stored, memory));
      return true;
    }
    const record = decodeRecord(memory, stored);
    if (
      record !== undefined &&
      !(record.kind === 'promise' && state.isFormerIncarnation(segment))
    ) {
      visit(record);
    }
    return true;
  });
}

function isStillOurs(
  state: LogState,
  segment: Segment,
  memory: ByteView,
  stored: StoredRecord,
): boolean {
  if (!isSlotRecord(stored)) return true;
  if (stored.slot < state.firstSlot) return false;
  return state.isValueValid(segment, stored.slot, ballotOf(stored, memory));
}

function ballotIn(record: LogRecord): Ballot | undefined {
  if (record.kind === 'promise') return record.ballot;
  return record.kind === 'vote' ? record.vote.ballot : undefined;
}

const isHigher = (ballot: Ballot, than: Ballot | undefined): boolean =>
  than === undefined || compareBallots(ballot, than) > 0;
