/**
 * Repairs a corrupt log by discarding its *head*: everything up to the end of the last damaged
 * part. This is safe if both of these conditions hold:
 * - No slot is lost: each is in a snapshot or in the remaining log.
 * - The promise and the other metadata survive, either in a later segment (log file) or in the *end
 *   marker*, which is stored separately and also records how far the log was durable.
 *
 * Every segment starts with a *carry-over*, a copy of the log's metadata. If the repair discards
 * the start of a segment, it writes a new carry-over there. An interrupted repair runs again the
 * next time the log is opened.
 */
import { CorruptionError, type Slot } from '@rsl/core';
import type { OpenContext } from '@rsl/core/protocol';
import { byteViewOf } from '@rsl/storage';
import { listDirectory, segmentFile } from '../format/directory.ts';
import { runTask } from '../format/file-system.ts';
import { blockBytes, buildWriteGroup, decodeRecord, encodeWriteGroup } from '../format/record.ts';
import { forEachRecord, isSlotRecord, sealWriteGroup } from '../format/record.ts';
import type { WriteGroup, WriteGroupHeader } from '../format/record.ts';
import {
  encodeSegmentHeader,
  readFirstBlock,
  readSegmentHeader,
} from '../format/segment-header.ts';
import { soleOwnerId } from '../read/log-state.ts';
import { findSegmentMismatch } from '../read/recover.ts';
import { SegmentReader, type WriteGroupVisitor } from '../read/segment-reader.ts';
import { Segment } from '../read/segment.ts';
import type { RepairContext } from './lost-tail.ts';

/** Consecutive valid write groups (atomic appends) that reach the end of their segment. */
interface Run {
  readonly segment: Segment;
  readonly first: WriteGroupHeader;
  /** The slots that have a record in this run and are not included in the snapshot. */
  readonly slots: Slot[];
  decidedThrough: Slot;
}

export const isDamageError = (error: unknown): boolean =>
  error instanceof CorruptionError || (error as NodeJS.ErrnoException).code === 'EIO';

/** Discards the head. Returns false, and changes nothing, if that would be unsafe. */
export async function discardDamagedHead(
  repair: RepairContext,
  { findSnapshotSlot }: OpenContext,
  cause: unknown,
): Promise<boolean> {
  const { directory, identity, marker, files, logger } = repair;
  // A log shared by several groups has no records under `soleOwnerId`. It is not repaired, because
  // no single snapshot could replace its head.
  const records = marker.records.get(soleOwnerId) ?? [];
  const group = records.find((record) => record.kind === 'configuration')?.membership.group;
  if (group === undefined || marker.store !== identity.store) return false;
  const snapshotSlot = (await findSnapshotSlot?.(group)) ?? 0;
  if (snapshotSlot === 0) return false;
  const carryOver = buildWriteGroup(records);
  const runs = await findIntactRuns(repair, snapshotSlot, blockBytes + carryOver.bytes);
  const [oldest] = runs;
  if (oldest === undefined) return false;
  // In the end marker, the `lost-tail` record gives the highest slot that may have a vote.
  const votesThrough = records.find((record) => record.kind === 'lost-tail')?.through ?? 0;
  const neededThrough = Math.max(votesThrough, ...runs.map((run) => run.decidedThrough));
  const slots = new Set(runs.flatMap((run) => run.slots));
  for (let slot = snapshotSlot + 1; slot <= neededThrough; slot += 1)
    if (!slots.has(slot)) return false;
  // Give up if a write group newer than the end marker would be discarded, because it may hold
  // newer metadata. `marker.position` is the number of the last write group that the marker covers.
  const { first, segment } = oldest;
  if (marker.position < first.number - 1) return false;
  // Do not copy the marker's metadata into a segment that was written under another store ID.
  if (!first.isCarryOver && segment.header.store !== marker.store) return false;
  const fields = { directory, snapshotSlot, err: cause };
  logger.warn(fields, 'discarded a corrupt part of the log that a snapshot covers; check the disk');
  startLogAt(repair, oldest, carryOver, snapshotSlot);
  for (const sequence of listDirectory(directory).segments) {
    if (sequence >= segment.sequence) break;
    // With no `spare` name to recycle it under, the file is deleted.
    runTask(files, { kind: 'retire', file: segmentFile(directory, sequence), spare: undefined });
  }
  return true;
}

/** Returns the runs after the last damage, oldest first. All but the oldest are whole segments. */
async function findIntactRuns(
  { directory, identity }: RepairContext,
  snapshotSlot: Slot,
  carryOverEnd: number,
): Promise<Run[]> {
  const runs: Run[] = [];
  for (const sequence of listDirectory(directory).segments.toReversed()) {
    const next = runs[0]?.segment;
    // Stop at a gap: a missing segment, or a run that does not begin with its segment's carry-over.
    if (next !== undefined && (sequence !== next.sequence - 1 || !runs[0]?.first.isCarryOver))
      break;
    try {
      const file = segmentFile(directory, sequence);
      const { block, size } = readFirstBlock(file);
      const header = readSegmentHeader(block);
      if (typeof header === 'string') break; // The header is invalid.
      const mismatch = findSegmentMismatch(header, sequence, size, identity);
      // A wrong file size is ordinary damage. Any other mismatch means that the file was misplaced
      // or renamed, so give up rather than delete it.
      if (mismatch !== undefined) return mismatch.isOnlySizeWrong ? runs : [];
      const end = next?.header.previousEnd;
      const run = await findLastRun(new Segment(file, header), end, snapshotSlot, carryOverEnd);
      if (run === undefined) break;
      runs.unshift(run);
      // Stop if an earlier repair made this segment the first, or if the run starts mid-segment.
      if (run.segment.header.discardedThrough !== undefined) break;
      if (run.first.number !== header.firstWriteGroupNumber) break;
    } catch (error) {
      if (!isDamageError(error)) throw error;
      break;
    }
  }
  return runs;
}

/**
 * Returns the run at the end of `segment`, if any. `end` is the offset at which the data ends. It
 * is undefined for the newest segment, which may end in a torn write. A run without a carry-over
 * must start at or after `carryOverEnd`, to leave room for writing one.
 */
async function findLastRun(
  segment: Segment,
  end: number | undefined,
  snapshotSlot: Slot,
  carryOverEnd: number,
): Promise<Run | undefined> {
  const reader = await SegmentReader.open(segment);
  try {
    let first = await reader.findNextHeader(blockBytes, /* numberMin */ 1);
    while (first !== undefined && first.offset < (end ?? Infinity)) {
      const run: Run = { segment, first, slots: [], decidedThrough: 0 };
      const scan = await reader.scan(
        first.offset,
        first.number,
        collectInto(run, snapshotSlot),
        end,
      );
      const syncedEnd = end ?? (await reader.loadSyncedExtent(scan.end, scan.nextGroupNumber)).end;
      const hasRoomForCarryOver = first.isCarryOver || first.offset >= carryOverEnd;
      const isIntactToEnd = scan.end > first.offset && scan.end >= syncedEnd;
      if (hasRoomForCarryOver && isIntactToEnd) return run;
      // Try again after the damaged write group, or after the space for the carry-over.
      first = hasRoomForCarryOver
        ? await reader.findNextHeader(scan.resumeAt, scan.nextGroupNumber + 1)
        : await reader.findNextHeader(carryOverEnd, first.number);
    }
    return undefined;
  } finally {
    await reader.close();
  }
}

const collectInto =
  (run: Run, snapshotSlot: Slot): WriteGroupVisitor =>
  (memory, at, header) => {
    forEachRecord(memory, at, header, (stored) => {
      const record = isSlotRecord(stored) ? undefined : decodeRecord(memory, stored);
      if (record?.kind === 'decided-through')
        run.decidedThrough = Math.max(run.decidedThrough, record.slot);
      if (isSlotRecord(stored) && stored.slot > snapshotSlot) run.slots.push(stored.slot);
      return true;
    });
  };

/**
 * Makes the run the start of the log. If the run starts in the middle of its segment, the data
 * before it is overwritten with `carryOver`, a write group that holds the log's metadata.
 */
function startLogAt(
  { files, marker }: RepairContext,
  { first, segment }: Run,
  carryOver: WriteGroup,
  snapshotSlot: Slot,
): void {
  const firstWriteGroupNumber = first.isCarryOver ? first.number : first.number - 1;
  const discardedThrough = Math.max(snapshotSlot, segment.header.discardedThrough ?? 0);
  const fd = files.open(segment.file, 'existing');
  try {
    if (!first.isCarryOver) {
      const memory = byteViewOf(new Uint8Array(first.offset - blockBytes));
      encodeWriteGroup(memory, 0, carryOver, {
        number: firstWriteGroupNumber,
        syncedSegment: segment.sequence,
        syncedOffset: blockBytes,
        firstSlot: Math.max(discardedThrough + 1, marker.firstSlot),
        oldestNeededSegment: segment.sequence,
        isCarryOver: true,
        offset: blockBytes,
      });
      sealWriteGroup(memory, 0, memory.bytes.length, segment.checksumSeed);
      files.write(fd, memory.bytes, blockBytes);
    }
    // Only the first sector changes, so a crash leaves either the old header or the new one.
    const header = { ...segment.header, firstWriteGroupNumber, discardedThrough };
    files.write(fd, encodeSegmentHeader(header), 0);
  } finally {
    files.close(fd);
  }
}
