/**
 * Rebuilds a log's state from its segment files, and distinguishes corruption from a torn write. A
 * segment is a sequence of write groups, each holding the records of one atomic append.
 *
 * Every segment but the last must be valid up to the end offset stored in the next segment's
 * header. In the last segment, the log ends at the first invalid write group:
 * - If a later write group shows that the invalid data was synced, the log is corrupt and recovery
 *   fails.
 * - Otherwise the data is a torn, unacknowledged write. It is erased, so that it cannot be mistaken
 *   for a later append.
 *
 * Valid data that is not known to be synced is rewritten, as it may exist only in the page cache.
 * Finally, the log is compared with the *end marker*, a separate record of how far the log was
 * durable. A log that ends before that point has lost synced data (a *lost tail*).
 */
import fs from 'node:fs';
import path from 'node:path';
import { CorruptionError } from '@rsl/core';
import type { CopyStatus } from '@rsl/storage';
import { byteViewOf, compareFileIds, roundUp, statFileId } from '@rsl/storage';
import { type StoreIdentity, segmentFile } from '../format/directory.ts';
import type { EndMarker } from '../format/end-marker.ts';
import { type FileSystem, zeroFillSteps } from '../format/file-system.ts';
import type { SegmentCatalog } from './segment-catalog.ts';
import { forEachValue, type LogState } from './log-state.ts';
import { blockBytes, readWriteGroupHeader, sealWriteGroup } from '../format/record.ts';
import { headerWithFileId } from '../format/header-file-id.ts';
import { Segment } from './segment.ts';
import { readFirstBlock, readSegmentHeader, type SegmentHeader } from '../format/segment-header.ts';
import { type WriteGroupScan, SegmentReader, type WriteGroupVisitor } from './segment-reader.ts';

/** The byte offsets of fields in a segment header, for error reports. */
const headerOffsets = { sequence: 12, store: 16, size: 32, firstWriteGroupNumber: 40 } as const;

export interface SegmentRecoveryResult {
  /** Whether to append a sync marker: an empty write group that shows earlier data was synced. */
  readonly isSyncMarkerNeeded: boolean;
  /** The segments whose files appear to be copies, for example from a backup. */
  readonly copiedSegments: ReadonlyMap<Segment, CopyStatus>;
  /** True if the log has lost its tail. The caller must then repair the log. */
  readonly isTailLost: boolean;
}

/** The last valid write group read so far. */
interface LastWriteGroup {
  offset: number;
  /** How far the segment had been synced when this group was written. */
  syncedOffset: number;
  oldestNeededSegment: number;
  needsSyncMarker: boolean;
  /** True if the log was truncated after this write group, but the record of that is lost. */
  isTruncationLost: boolean;
}

/** Reads the segment files numbered `sequences` into `catalog`, which must be empty. */
export async function recoverSegments(
  directory: string,
  sequences: readonly number[],
  identity: StoreIdentity,
  files: FileSystem,
  catalog: SegmentCatalog,
  marker: EndMarker,
): Promise<SegmentRecoveryResult> {
  if (sequences.length === 0)
    return { isSyncMarkerNeeded: false, copiedSegments: new Map(), isTailLost: true };
  checkNoGaps(directory, sequences);
  const copiedSegments = new Map<Segment, CopyStatus>();
  const segments = sequences.map((n) => openSegment(directory, n, identity, copiedSegments));
  const last: LastWriteGroup = {
    offset: 0,
    syncedOffset: 0,
    oldestNeededSegment: 0,
    needsSyncMarker: false,
    isTruncationLost: false,
  };
  catalog.nextGroupNumber = (segments[0] as Segment).header.firstWriteGroupNumber;
  for (const [i, segment] of segments.entries()) {
    catalog.add(segment);
    await readSegment(catalog, segment, segments[i + 1]?.header, last, files, marker);
  }
  catalog.changeStoreId(identity.store);
  const isTailLost = catalog.position < marker.position || last.isTruncationLost;
  return { isSyncMarkerNeeded: last.needsSyncMarker, copiedSegments, isTailLost };
}

/**
 * For each value known to be corrupt, rescans the log for an intact record of the same value.
 * The first scan misses an intact record that precedes the corrupt one.
 */
export async function findIntactValues(state: LogState): Promise<void> {
  for (const segment of state.segments) {
    const reader = await SegmentReader.open(segment);
    try {
      const markIntact: WriteGroupVisitor = (memory, at, header, lost) =>
        forEachValue(memory, at, header, lost, ({ slot, ballot }) => {
          if (!state.isObsoleteVote(segment, slot, ballot))
            state.acceptor.lost.markIntact(slot, ballot);
        });
      await reader.scan(blockBytes, segment.header.firstWriteGroupNumber, markIntact, segment.end);
    } finally {
      await reader.close();
    }
  }
}

function openSegment(
  directory: string,
  sequence: number,
  identity: StoreIdentity,
  copiedSegments: Map<Segment, CopyStatus>,
): Segment {
  const file = segmentFile(directory, sequence);
  const { block, size, fileId } = readFirstBlock(file);
  const header = readSegmentHeader(block);
  if (typeof header === 'string') throw new CorruptionError(file, 0, header);
  const segment = new Segment(file, header);
  const mismatch = findSegmentMismatch(header, sequence, size, identity);
  if (mismatch !== undefined) throw new CorruptionError(file, mismatch.offset, mismatch.problem);
  const copyStatus = compareFileIds(header.fileId, fileId);
  // A log with a new store ID (its identity as an acceptor) is no longer a copy, so skip the
  // segments with an older ID.
  if (copyStatus !== 'original' && header.store === identity.store)
    copiedSegments.set(segment, copyStatus);
  return segment;
}

export interface SegmentMismatch {
  /** The offset of the mismatching header field. */
  readonly offset: number;
  readonly problem: string;
  /** True if only the file size is wrong, so that the contents can still be inspected. */
  readonly isOnlySizeWrong: boolean;
}

/**
 * Checks that a header matches its file's sequence number and size. If `identity` is given, also
 * checks that the header has the log's current store ID or a former one.
 */
export function findSegmentMismatch(
  header: SegmentHeader,
  sequence: number,
  size: number,
  identity: Pick<StoreIdentity, 'store' | 'formerly'> | undefined,
): SegmentMismatch | undefined {
  const { store, formerly } = identity ?? { store: header.store, formerly: [] };
  if (header.store !== store && !formerly.includes(header.store)) {
    const problem = `the segment belongs to store ${header.store}, not ${store}`;
    return { offset: headerOffsets.store, problem, isOnlySizeWrong: false };
  }
  if (header.sequence !== sequence) {
    const problem = `the file name does not match its sequence number, ${header.sequence}`;
    return { offset: headerOffsets.sequence, problem, isOnlySizeWrong: false };
  }
  if (header.size !== size || size % blockBytes !== 0) {
    const problem = `expected a file of ${header.size} bytes, got ${size}`;
    return { offset: headerOffsets.size, problem, isOnlySizeWrong: true };
  }
  return undefined;
}

/**
 * Stores each file's current ID (device, inode and birth time) in its header, so that the file no
 * longer looks like a copy. Used when the operator declares that the log was `moved`.
 */
export function updateFileIdsInHeaders(segments: Iterable<Segment>, files: FileSystem): void {
  for (const { file } of segments) {
    const { block } = readFirstBlock(file);
    const fd = files.open(file, 'existing');
    try {
      // Only the first sector changes, so a crash leaves either the old header or the new one.
      files.write(fd, headerWithFileId(block, statFileId(fd)), 0);
    } finally {
      files.close(fd);
    }
  }
}

async function readSegment(
  catalog: SegmentCatalog,
  segment: Segment,
  next: SegmentHeader | undefined,
  last: LastWriteGroup,
  files: FileSystem,
  marker: EndMarker,
): Promise<void> {
  const { file, header } = segment;
  const { firstWriteGroupNumber } = header;
  if (header.followsLostTail) catalog.nextGroupNumber = firstWriteGroupNumber;
  if (firstWriteGroupNumber !== catalog.nextGroupNumber) {
    const problem = `expected write group ${catalog.nextGroupNumber}, got ${firstWriteGroupNumber}`;
    throw new CorruptionError(file, headerOffsets.firstWriteGroupNumber, problem);
  }
  const reader = await SegmentReader.open(segment);
  try {
    Object.assign(last, { offset: 0, syncedOffset: blockBytes, needsSyncMarker: false });
    const apply: WriteGroupVisitor = (memory, at, writeGroup, lost) => {
      // A segment's first write group must be a carry-over, which repeats the log's metadata. No
      // other write group may be a carry-over.
      if (writeGroup.isCarryOver !== (writeGroup.offset === blockBytes)) {
        throw new CorruptionError(file, writeGroup.offset, 'missing or misplaced carry-over group');
      }
      if (writeGroup.syncedOffset > writeGroup.offset) {
        const problem = 'the write group claims to have been synced before it was written';
        throw new CorruptionError(file, writeGroup.offset, problem);
      }
      if (!catalog.applyWriteGroup(segment, memory, at, writeGroup, lost)) {
        throw new CorruptionError(file, writeGroup.offset, 'malformed record');
      }
      const { offset, syncedOffset, oldestNeededSegment, count } = writeGroup;
      const needsSyncMarker = count > 0 || writeGroup.isCarryOver;
      Object.assign(last, { offset, syncedOffset, oldestNeededSegment, needsSyncMarker });
    };
    const scan = await reader.scan(blockBytes, firstWriteGroupNumber, apply, next?.previousEnd);
    if (next !== undefined) checkSegmentEnd(segment, scan, next);
    else {
      await checkTailIsTorn(segment, scan, reader);
      // Check for missing segments at the start of the log. Suppose that the files start at segment
      // 5, but the last write group needs segment 3. That is valid in only two cases:
      // - Segments 3 and 4 were discarded as corrupt.
      // - The end marker shows that they were truncated after that write group.
      const { sequence, discardedThrough } = (catalog.segments[0] as Segment).header;
      if (discardedThrough === undefined && sequence > Math.max(last.oldestNeededSegment, 1)) {
        if (catalog.position > marker.position || sequence > marker.oldestNeededSegment)
          throw missingError(path.dirname(file), sequence - 1);
        last.isTruncationLost = true;
      }
      repairTail(segment, scan.end, last, files);
    }
  } finally {
    await reader.close();
  }
}

/**
 * Throws unless the segment ends where the next segment's header says. A torn write is impossible
 * here, because a segment is synced before the next is created.
 */
function checkSegmentEnd({ file }: Segment, scan: WriteGroupScan, next: SegmentHeader): void {
  if (scan.end < next.previousEnd) throw new CorruptionError(file, scan.offset, scan.problem);
  const isConsecutive = scan.nextGroupNumber === next.firstWriteGroupNumber;
  if (scan.end > next.previousEnd || !(isConsecutive || next.followsLostTail)) {
    const problem = "the segment does not end where the next segment's header says";
    throw new CorruptionError(file, next.previousEnd, problem);
  }
}

/** Throws if a later write group shows that the invalid data was synced, and so is not torn. */
async function checkTailIsTorn(
  segment: Segment,
  scan: WriteGroupScan,
  reader: SegmentReader,
): Promise<void> {
  const synced = await reader.loadSyncedExtent(scan.end, scan.nextGroupNumber);
  if (synced.end > scan.end) {
    const proof = `the write group at byte ${synced.proofOffset} shows that it was synced`;
    throw new CorruptionError(segment.file, scan.offset, `${scan.problem}, but ${proof}`);
  }
}

/** Rewrites the unsynced data before `end`, and erases any torn write after `end`. */
function repairTail(segment: Segment, end: number, last: LastWriteGroup, files: FileSystem): void {
  const fd = files.open(segment.file, 'existing');
  try {
    segment.end = roundUp(end, blockBytes);
    rewriteTail(segment, fd, end, last, files);
    const eraseTo = Math.min(segment.size, segment.end + segment.header.writeBytesMax);
    for (const _ of zeroFillSteps(files, fd, segment.end, eraseTo)); // Runs every step.
  } finally {
    files.close(fd);
  }
}

/** Rewrites the data not known to be synced, padding the last write group to a block boundary. */
function rewriteTail(
  segment: Segment,
  fd: number,
  end: number,
  last: LastWriteGroup,
  files: FileSystem,
): void {
  // If no write group in this segment is known to be synced, rewrite the segment header too.
  const from = last.syncedOffset > blockBytes ? last.syncedOffset : 0;
  const memory = byteViewOf(new Uint8Array(segment.end - from));
  readInto(segment.file, memory.bytes.subarray(0, end - from), from);
  const at = last.offset - from;
  if (last.offset > 0 && end < segment.end) {
    sealWriteGroup(memory, at, segment.end - last.offset, segment.checksumSeed);
  }
  if (last.offset > 0 && !readWriteGroupHeader(memory, at, last.offset, segment.checksumSeed)) {
    throw new CorruptionError(segment.file, last.offset, 'the data changed between two reads');
  }
  files.write(fd, memory.bytes, from);
}

function readInto(file: string, bytes: Uint8Array, position: number): void {
  const fd = fs.openSync(file, 'r');
  try {
    for (let done = 0; done < bytes.length;) {
      const bytesRead = fs.readSync(fd, bytes, done, bytes.length - done, position + done);
      if (bytesRead === 0)
        throw new CorruptionError(file, position + done, 'unexpected end of file');
      done += bytesRead;
    }
  } finally {
    fs.closeSync(fd);
  }
}

function checkNoGaps(directory: string, sequences: readonly number[]): void {
  const [first = 0] = sequences;
  const gap = sequences.findIndex((sequence, i) => sequence !== first + i);
  if (gap >= 0) throw missingError(directory, first + gap);
}

function missingError(directory: string, sequence: number): CorruptionError {
  const file = segmentFile(directory, sequence);
  return new CorruptionError(file, 0, 'the segment is missing');
}
