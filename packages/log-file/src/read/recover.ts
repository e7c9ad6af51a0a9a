/**
 * Opening: what is on the medium becomes a LogState, or an error that says why not (S1, S6).
 *
 * A segment is good up to its end, which the header of the next one names. In the last segment the
 * first thing that is not the next group ends the log. It is damage if a later group says that it
 * was synced: then opening fails. Otherwise it is what a crash left of the write in flight, which
 * nobody was told is durable: it is dropped, and erased so that it can never be taken for the
 * continuation of what is written next. Whatever no later group vouches for is written again,
 * for that it can be read (from the page cache) does not prove that it is on the medium.
 */
import fs from 'node:fs';
import path from 'node:path';
import { CorruptionError } from '@rsl/core';
import {
  compareOrigins,
  type CopyStatus,
  byteViewOf,
  type FileOrigin,
  statOrigin,
  roundUp,
} from '@rsl/storage';
import { type StoreIdentity, segmentFile } from '../format/directory.ts';
import { type FileSystem, zeroFillSteps } from '../format/file-system.ts';
import type { SegmentCatalog } from './segment-catalog.ts';
import { forEachValue, type LogState } from './log-state.ts';
import { blockBytes, readGroupHeader, sealGroup } from '../format/record.ts';
import { headerWithOrigin } from '../format/header-origin.ts';
import { Segment } from './segment.ts';
import { readSegmentHeader, type SegmentHeader } from '../format/segment-header.ts';
import { type GroupScanResult, SegmentReader, type GroupVisitor } from './segment-reader.ts';

export interface SegmentRecoveryResult {
  /** True if the log does not end with a group that has only a mark. */
  readonly isSyncMarkerNeeded: boolean;
  /** Of this life's segments, those that are not in the files that they were made in (S2a). */
  readonly copiedSegments: ReadonlyMap<Segment, CopyStatus>;
}

/** The last group that verified, wherever it is. */
interface LastGroup {
  offset: number;
  syncedOffset: number;
  oldestNeededSegment: number;
  needsSyncMarker: boolean;
}

/** Into `state`, which is new. */
export async function recoverSegments(
  directory: string,
  sequences: readonly number[],
  identity: StoreIdentity,
  files: FileSystem,
  state: SegmentCatalog,
): Promise<SegmentRecoveryResult> {
  if (sequences.length === 0) throw missing(directory, 1);
  refuseGaps(directory, sequences);
  const copiedSegments = new Map<Segment, CopyStatus>();
  const segments = sequences.map((sequence) =>
    openSegment(directory, sequence, identity, copiedSegments),
  );
  const last: LastGroup = {
    offset: 0,
    syncedOffset: 0,
    oldestNeededSegment: 0,
    needsSyncMarker: false,
  };
  state.nextGroupNumber = (segments[0] as Segment).header.firstGroupNumber;
  for (const [i, segment] of segments.entries()) {
    state.add(segment);
    const next = segments[i + 1]?.header;
    await readSegment(state, segment, next, last, files);
  }
  state.beginIncarnation(identity.store);
  return { isSyncMarkerNeeded: last.needsSyncMarker, copiedSegments };
}

/** What is stored anywhere may do in place of a record that is lost. */
export async function findIntactCopies(state: LogState): Promise<void> {
  for (const segment of state.segments) {
    const reader = await SegmentReader.open(segment);
    try {
      const hold: GroupVisitor = (memory, at, header, lost) =>
        forEachValue(memory, at, header, lost, ({ slot, ballot }) => {
          if (state.isValueValid(segment, slot, ballot)) state.lost.markPresent(slot, ballot);
        });
      await reader.scanGroups(blockBytes, segment.header.firstGroupNumber, hold, segment.end);
    } finally {
      await reader.close();
    }
  }
}

function openSegment(
  directory: string,
  sequence: number,
  identity: StoreIdentity,
  copied: Map<Segment, CopyStatus>,
): Segment {
  const file = segmentFile(directory, sequence);
  const { block, size, origin } = readFirstBlock(file);
  const header = readSegmentHeader(block);
  if (typeof header === 'string') throw new CorruptionError(file, 0, header);
  const segment = new Segment(file, header);
  const wrong = findSegmentMismatch(header, sequence, size, identity);
  if (wrong !== undefined) throw new CorruptionError(file, wrong.offset, wrong.problem);
  const verdict = compareOrigins(header.origin, origin);
  // A store that was renewed for it is not told again.
  if (verdict !== 'no' && header.store === identity.store) copied.set(segment, verdict);
  return segment;
}

export interface SegmentMismatch {
  /** Of what is wrong, in the header. */
  readonly offset: number;
  readonly problem: string;
  /** Only the length is: what is there may still be read. */
  readonly isReadable: boolean;
}

/** Why it is not the segment that is to be there; of any store if there is no identity. */
export function findSegmentMismatch(
  header: SegmentHeader,
  sequence: number,
  size: number,
  identity: Pick<StoreIdentity, 'store' | 'formerly'> | undefined,
): SegmentMismatch | undefined {
  const { store, formerly } = identity ?? { store: header.store, formerly: [] };
  if (header.store !== store && !formerly.includes(header.store)) {
    const problem = `this is a segment of store ${header.store}, not ${store}`;
    return { offset: 16, problem, isReadable: false };
  }
  if (header.sequence !== sequence) {
    const problem = `this is segment ${header.sequence}, under another name`;
    return { offset: 12, problem, isReadable: false };
  }
  if (header.size !== size || size % blockBytes !== 0) {
    const problem = `the file has ${size} bytes, and had ${header.size}`;
    return { offset: 32, problem, isReadable: true };
  }
  return undefined;
}

/** Where the operator has put them is where they belong from now on. */
export function recordOrigins(segments: Iterable<Segment>, files: FileSystem): void {
  for (const { file } of segments) {
    const { block } = readFirstBlock(file);
    const fd = files.open(file, 'existing');
    try {
      // It changes within its first sector, so that a crash leaves the one header or the other.
      files.write(fd, headerWithOrigin(block, statOrigin(fd)), 0);
    } finally {
      files.close(fd);
    }
  }
}

export function readFirstBlock(file: string): {
  readonly block: Uint8Array;
  readonly size: number;
  readonly origin: FileOrigin;
} {
  const fd = fs.openSync(file, 'r');
  try {
    const block = new Uint8Array(blockBytes);
    const length = fs.readSync(fd, block, 0, blockBytes, 0);
    const origin = statOrigin(fd);
    return { block: block.subarray(0, length), size: fs.fstatSync(fd).size, origin };
  } finally {
    fs.closeSync(fd);
  }
}

async function readSegment(
  state: SegmentCatalog,
  segment: Segment,
  next: SegmentHeader | undefined,
  last: LastGroup,
  files: FileSystem,
): Promise<void> {
  const { file, header } = segment;
  if (header.firstGroupNumber !== state.nextGroupNumber) {
    const what = `it begins with group ${header.firstGroupNumber}, not with group ${state.nextGroupNumber}`;
    throw new CorruptionError(file, 40, what);
  }
  const reader = await SegmentReader.open(segment);
  try {
    Object.assign(last, { offset: 0, syncedOffset: blockBytes, needsSyncMarker: false });
    const take: GroupVisitor = (memory, at, group, lost) => {
      if (group.isCarryOver !== (group.offset === blockBytes)) {
        throw new CorruptionError(file, group.offset, 'a segment begins with what is carried on');
      }
      if (!state.applyGroup(segment, memory, at, group, lost)) {
        throw new CorruptionError(file, group.offset, 'a record cannot be read');
      }
      const { offset, syncedOffset, oldestNeededSegment, count } = group;
      const needsSyncMarker = count > 0 || group.isCarryOver;
      Object.assign(last, { offset, syncedOffset, oldestNeededSegment, needsSyncMarker });
    };
    const good = await reader.scanGroups(
      blockBytes,
      state.nextGroupNumber,
      take,
      next?.previousEnd,
    );
    if (next !== undefined) refuseOtherEnd(segment, good, next);
    else {
      await refuseSynced(segment, good, reader);
      // What the log still needed of older segments when its last group was written.
      const { sequence } = state.segments[0] as Segment;
      if (sequence > Math.max(last.oldestNeededSegment, 1))
        throw missing(path.dirname(file), sequence - 1);
      mendTail(segment, good, last, files);
    }
  } finally {
    await reader.close();
  }
}

/** Everything in front of the next segment was synced before that was begun. */
function refuseOtherEnd({ file }: Segment, good: GroupScanResult, next: SegmentHeader): void {
  if (good.end < next.previousEnd) throw new CorruptionError(file, good.offset, good.problem);
  if (good.end > next.previousEnd || good.nextGroupNumber !== next.firstGroupNumber) {
    throw new CorruptionError(file, next.previousEnd, 'the next segment says that it ends here');
  }
}

/** What a later group says that it was synced is no torn tail. */
async function refuseSynced(
  segment: Segment,
  good: GroupScanResult,
  reader: SegmentReader,
): Promise<void> {
  const synced = await reader.findSyncedExtent(good.end, good.nextGroupNumber);
  if (synced.through > good.end) {
    const what = `${good.problem}, but the group at byte ${synced.markerOffset} says that it was synced`;
    throw new CorruptionError(segment.file, good.offset, what);
  }
}

function mendTail(
  segment: Segment,
  good: GroupScanResult,
  last: LastGroup,
  files: FileSystem,
): void {
  const fd = files.open(segment.file, 'existing');
  try {
    segment.end = roundUp(good.end, blockBytes);
    rewrite(segment, fd, good.end, last, files);
    const eraseTo = Math.min(segment.size, segment.end + segment.header.writeBytesMax);
    for (const _ of zeroFillSteps(files, fd, segment.end, eraseTo));
  } finally {
    files.close(fd);
  }
}

/** What no later group vouches for, with its last group made longer, up to the end of a block. */
function rewrite(
  segment: Segment,
  fd: number,
  end: number,
  last: LastGroup,
  files: FileSystem,
): void {
  // The header of a new segment is vouched for by the second write into it.
  const from = last.syncedOffset > blockBytes ? last.syncedOffset : 0;
  const memory = byteViewOf(new Uint8Array(segment.end - from));
  readInto(segment.file, memory.bytes.subarray(0, end - from), from);
  const at = last.offset - from;
  if (last.offset > 0 && end < segment.end) {
    sealGroup(memory, at, segment.end - last.offset, segment.seed);
  }
  if (last.offset > 0 && !readGroupHeader(memory, at, last.offset, segment.seed)) {
    throw new CorruptionError(segment.file, last.offset, 'it reads differently the second time');
  }
  files.write(fd, memory.bytes, from);
}

function readInto(file: string, bytes: Uint8Array, position: number): void {
  const fd = fs.openSync(file, 'r');
  try {
    for (let done = 0; done < bytes.length; ) {
      const read = fs.readSync(fd, bytes, done, bytes.length - done, position + done);
      if (read === 0) throw new CorruptionError(file, position + done, 'the file ends here');
      done += read;
    }
  } finally {
    fs.closeSync(fd);
  }
}

function refuseGaps(directory: string, sequences: readonly number[]): void {
  const [first = 0] = sequences;
  const gap = sequences.findIndex((sequence, i) => sequence !== first + i);
  if (gap >= 0) throw missing(directory, first + gap);
}

function missing(directory: string, sequence: number): CorruptionError {
  const file = segmentFile(directory, sequence);
  return new CorruptionError(file, 0, 'this segment is missing');
}
