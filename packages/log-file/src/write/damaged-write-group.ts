/**
 * Repairs a log in which one write group (atomic append) is unreadable. That write group, the
 * *hole*, is overwritten with a substitute, which contains:
 * - the metadata from the end marker (a separate record of how far the log was durable);
 * - a deliberately corrupt value for each *doubtful* slot, meaning a slot whose newest record may
 *   have been in the hole.
 *
 * The log then reports those slots in `LogInfo.damaged`, so the replica knows that it may have lost
 * votes there, and fetches the slots from its peers. An interrupted repair runs again the next time
 * the log is opened.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Slot } from '@rsl/core';
import { type ByteView, byteViewOf, MetadataRecords } from '@rsl/storage';
import { listDirectory, segmentFile } from '../format/directory.ts';
import type { EndMarker } from '../format/end-marker.ts';
import type { FileRecord, WriteGroupHeader } from '../format/record.ts';
import { blockBytes, buildWriteGroup, decodeRecord, encodeWriteGroup } from '../format/record.ts';
import { forEachRecord, isSlotRecord, sealWriteGroup } from '../format/record.ts';
import { readFirstBlock, readSegmentHeader, type SegmentHeader } from '../format/segment-header.ts';
import { soleOwnerId } from '../read/log-state.ts';
import { findSegmentMismatch } from '../read/recover.ts';
import { SegmentReader, type WriteGroupVisitor } from '../read/segment-reader.ts';
import { Segment } from '../read/segment.ts';
import type { RepairContext } from './lost-tail.ts';

/** The repair gives up if more slots than this are doubtful, to limit its memory use. */
const doubtfulSlotsMax = 100_000;
/** A value that always fails verification: the correct checksum of empty bytes is 0. */
const corruptValue = { bytes: new Uint8Array(0), checksum: 1 };

/** The place of the unreadable write group: from the end of `previous` to the offset `end`. */
interface Hole {
  readonly segment: Segment;
  readonly previous: WriteGroupHeader;
  readonly end: number;
}

/**
 * Writes the substitute. Returns false, and changes nothing, if the log has any other damage or the
 * substitute does not fit.
 */
export async function replaceDamagedWriteGroup(repair: RepairContext): Promise<boolean> {
  const { identity, marker, files, logger } = repair;
  // A log that several groups share is never repaired here: it has no records under `soleOwnerId`.
  const hasConfiguration =
    marker.records.get(soleOwnerId)?.some(({ kind }) => kind === 'configuration') ?? false;
  if (!hasConfiguration || marker.store !== identity.store) return false;
  const segments = openSegments(repair);
  const survey = new Survey(marker);
  for (const [i, segment] of segments.entries())
    if (!(await surveySegment(survey, segment, segments[i + 1]?.header))) return false;
  if (survey.hole === undefined) return false;
  const { segment, previous, end } = survey.hole;
  const holeNumber = previous.number + 1;
  // Give up if the end marker is older than the hole, because it could lack the hole's metadata.
  if (marker.position < holeNumber) return false;
  const records = survey.buildSubstituteRecords();
  if (records === undefined) return false;
  const substitute = buildWriteGroup(records);
  const offset = previous.offset + previous.length;
  if (substitute.bytes > end - offset) return false;
  const memory = byteViewOf(new Uint8Array(substitute.bytes));
  const firstSlot = Math.max(previous.firstSlot, marker.firstSlot);
  encodeWriteGroup(memory, 0, substitute, {
    ...previous,
    number: holeNumber,
    offset,
    firstSlot,
    isCarryOver: false,
  });
  sealWriteGroup(memory, 0, end - offset, segment.checksumSeed);
  const { file } = segment;
  logger.warn(
    { file, offset },
    'a write in the log is corrupt, so its slots must be fetched from a peer; check the disk',
  );
  const fd = files.open(file, 'existing');
  try {
    files.write(fd, memory.bytes, offset);
  } finally {
    files.close(fd);
  }
  return true;
}

/**
 * Returns the log's segments (files). Returns an empty array if a needed segment is missing, or if
 * any segment's header is invalid or does not match `identity`.
 */
function openSegments({ directory, identity, marker }: RepairContext): Segment[] {
  const segments: Segment[] = [];
  for (const sequence of listDirectory(directory).segments) {
    const file = segmentFile(directory, sequence);
    const { block, size } = readFirstBlock(file);
    const header = readSegmentHeader(block);
    if (typeof header === 'string' || header.store !== identity.store) return [];
    if (findSegmentMismatch(header, sequence, size, identity) !== undefined) return [];
    const previous = segments.at(-1);
    const isInSequence =
      previous === undefined
        ? sequence <= marker.oldestNeededSegment
        : sequence === previous.sequence + 1;
    if (!isInSequence) return [];
    segments.push(new Segment(file, header));
  }
  return segments;
}

/**
 * Passes the segment's write groups to `survey`. Returns true if the segment is intact, or if its
 * only damage is the first hole found in the log.
 */
async function surveySegment(
  survey: Survey,
  segment: Segment,
  next: SegmentHeader | undefined,
): Promise<boolean> {
  const reader = await SegmentReader.open(segment);
  try {
    const end = next?.previousEnd;
    const last: { header?: WriteGroupHeader } = {};
    const visit: WriteGroupVisitor = (memory, at, header) => {
      last.header = header;
      survey.visit(segment, memory, at, header);
    };
    let scan = await reader.scan(blockBytes, segment.header.firstWriteGroupNumber, visit, end);
    const syncedEnd = end ?? (await reader.loadSyncedExtent(scan.end, scan.nextGroupNumber)).end;
    if (scan.end >= syncedEnd) return true;
    if (survey.hole !== undefined || last.header === undefined) return false;
    // Exactly one write group may be missing.
    const numberAfterHole = scan.nextGroupNumber + 1;
    const headerAfterHole = await reader.findNextHeader(scan.end, numberAfterHole);
    const endsSegment = next?.firstWriteGroupNumber === numberAfterHole && !next.followsLostTail;
    if (!endsSegment && headerAfterHole?.number !== numberAfterHole) return false;
    const holeEnd =
      endsSegment || headerAfterHole === undefined ? syncedEnd : headerAfterHole.offset;
    survey.startHole({ segment, previous: last.header, end: holeEnd });
    scan = await reader.scan(holeEnd, numberAfterHole, visit, end);
    return scan.end >= syncedEnd;
  } finally {
    await reader.close();
  }
}

/** Works out, from the readable write groups in order, what the unreadable one may have held. */
class Survey {
  hole: Hole | undefined;
  readonly #marker: EndMarker;
  /** The metadata found in the readable write groups. */
  readonly #metadata = new MetadataRecords();
  /** The doubtful slots found so far. Slots above `#checkedThrough` have yet to be considered. */
  readonly #doubtful = new Set<Slot>();
  #checkedThrough: Slot = 0;
  #decidedThrough: Slot = 0;
  #isFirstWriteGroup = true;
  #hasOverflowed = false;

  constructor(marker: EndMarker) {
    this.#marker = marker;
  }

  /**
   * Records the hole. Slots that were truncated, or were marked as decided before the hole, are not
   * doubtful, because they cannot have changed.
   */
  startHole(hole: Hole): void {
    this.hole = hole;
    const firstSlot = Math.max(this.#marker.firstSlot, hole.previous.firstSlot);
    this.#checkedThrough = Math.max(this.#decidedThrough, firstSlot - 1);
  }

  visit(segment: Segment, memory: ByteView, at: number, header: WriteGroupHeader): void {
    // A carry-over repeats earlier metadata at the start of a segment. When the log is opened, a
    // carry-over is replayed only if the write groups before it are missing.
    const isReplayed =
      this.#isFirstWriteGroup || !header.isCarryOver || segment.header.followsLostTail;
    this.#isFirstWriteGroup = false;
    forEachRecord(memory, at, header, (stored) => {
      const record = isSlotRecord(stored) ? undefined : decodeRecord(memory, stored);
      if (record !== undefined && isReplayed) this.#metadata.apply(record);
      if (record?.kind === 'decided-through')
        this.#decidedThrough = Math.max(this.#decidedThrough, record.slot);
      if (this.hole === undefined || !isSlotRecord(stored)) return true;
      // A record after the hole supersedes any earlier one in its slot.
      this.#markDoubtfulThrough(stored.slot);
      this.#doubtful.delete(stored.slot);
      return true;
    });
  }

  /**
   * Returns the substitute's records. Returns undefined if too many slots are doubtful, or if the
   * end marker has no upper bounds on the slots and ballots of the log's votes.
   */
  buildSubstituteRecords(): FileRecord[] | undefined {
    const markerRecords = this.#marker.records.get(soleOwnerId) ?? [];
    // The end marker reuses the `lost-tail` record format to store these bounds.
    const voteBounds = markerRecords.find((record) => record.kind === 'lost-tail');
    if (voteBounds === undefined) return undefined;
    this.#markDoubtfulThrough(Math.max(voteBounds.through, this.#decidedThrough));
    if (this.#hasOverflowed) return undefined;
    // Restoring the end marker's metadata is safe: any newer metadata comes after the hole, and
    // overrides it during replay.
    const surviving = this.#metadata.records();
    const records = markerRecords.filter(
      (record) => record !== voteBounds && !surviving.some((one) => isDeepStrictEqual(one, record)),
    );
    const vote = { ballot: voteBounds.ballot, value: corruptValue };
    for (const slot of this.#doubtful) {
      if (slot <= voteBounds.through) records.push({ kind: 'vote', slot, vote });
      // The hole may have held the slot's decided value. Mark that value as corrupt, or an older
      // vote for a different value could be mistaken for the decision.
      if (slot <= this.#decidedThrough)
        records.push({ kind: 'decided', slot, value: corruptValue });
    }
    return records;
  }

  #markDoubtfulThrough(slot: Slot): void {
    this.#hasOverflowed ||= this.#doubtful.size + slot - this.#checkedThrough > doubtfulSlotsMax;
    while (!this.#hasOverflowed && this.#checkedThrough < slot) {
      this.#checkedThrough += 1;
      this.#doubtful.add(this.#checkedThrough);
    }
  }
}
