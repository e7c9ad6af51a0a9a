/**
 * Compacts a log shared by many Paxos groups, so that an idle or slow group cannot block the reuse
 * of old segments (log files). A record is *live* if it is still needed, and *dead* otherwise.
 *
 * Compaction starts when the dead bytes in full segments exceed the live bytes in the whole log. It
 * copies the oldest segment's live records to the end of the log, and the segment is then
 * reclaimed. This at most doubles the bytes written, and bounds the log to about twice its live
 * size. A crash leaves the original record, its copy or both, and all three cases are safe.
 */
import { requires } from '@rsl/contracts';
import { type Ballot, CorruptionError, type Logger, type RslError, type Slot } from '@rsl/core';
import { sameBallot } from '@rsl/core/protocol';
import type { ByteView } from '@rsl/storage';
import type { Appender } from '../write/appender.ts';
import { ballotOf } from '../read/log-state.ts';
import type { FileRecord, WriteGroupHeader, StoredRecord } from '../format/record.ts';
import {
  ballotAt,
  blockBytes,
  buildWriteGroup,
  decodeRecord,
  forEachRecord,
  isSlotRecord,
  outcomesKind,
} from '../format/record.ts';
import type { Segment } from '../read/segment.ts';
import { SegmentReader } from '../read/segment-reader.ts';
import type { ShortageWaiter } from '../write/shortage-waiter.ts';
import { recordBytesOf, recordKeyOf, type RecordOwner } from './record-owner.ts';
import { lostDecidedKind, lostVoteKind } from '../format/shared-record.ts';
import type { SharedLogState } from './shared-log-state.ts';

/** Up to this many segments' worth of dead bytes is tolerated, unless space is low. */
const deadSegmentsMax = 4;
/** Copied records are appended in batches of about this size, or an eighth of a segment if less. */
const copyBatchBytesMax = 1024 * 1024;

export interface CompactorContext {
  readonly state: SharedLogState;
  readonly appender: Pick<Appender, 'append' | 'scheduleTruncationWrite'>;
  /** Retries a task while the process is out of file descriptors. */
  readonly shortageWaiter: Pick<ShortageWaiter, 'run'>;
  readonly logger: Logger;
  readonly segmentBytes: number;
  /** True if the log is about to run out of segments. */
  isLowOnSpace(this: void): boolean;
}

interface RecordCopy {
  /** The replica that the record belongs to. */
  readonly owner: RecordOwner;
  readonly record: Extract<FileRecord, { slot: number }>;
  /** Where the original record is, if it is an intact vote or decided value. */
  readonly from: SourceLocation | undefined;
  /** The original's key in `owner.outcomes`, if it is an `outcomes` record. */
  readonly outcomesKey?: string;
}

/**
 * Identifies the original record. The ballot is included because two values can have the same
 * offset if the first is empty.
 */
interface SourceLocation {
  readonly segment: number;
  readonly offset: number;
  readonly ballot: Ballot | undefined;
}

export class Compactor {
  readonly #context: CompactorContext;
  #copies: RecordCopy[] = [];
  #copyBytes = 0;
  /**
   * True if a record in the segment being compacted was skipped because its replica had a write
   * pending.
   */
  #hasSkippedRecord = false;
  #running: Promise<void> | undefined;
  /**
   * Set on each use of the log, and when a compaction frees enough space to justify another.
   * Without this flag, an idle log's live records could be copied over and over.
   */
  #mayStart = false;
  /** A deleted group may have left dead bytes in the segments below this one. */
  #deletedBefore = 0;
  #isStopped = false;

  constructor(context: CompactorContext) {
    this.#context = context;
  }

  noteActivity(): void {
    this.#mayStart = true;
  }

  /** Lets compaction work through the existing segments once, even if the log now stays idle. */
  onGroupDeleted(): void {
    this.#deletedBefore = this.#context.state.current.sequence;
    this.#mayStart = true;
    this.startIfDue();
  }

  startIfDue(): void {
    const { state } = this.#context;
    const [oldest] = state.segments;
    if (this.#isStopped || this.#running !== undefined || !this.#mayStart) return;
    if (oldest === undefined || oldest === state.current || !this.#isDue(oldest)) return;
    // If this segment is mostly dead, compacting it frees space, so continue with the next segment
    // afterwards. Otherwise, wait for new activity.
    this.#mayStart = state.liveBytes.bytesIn(oldest.sequence) < oldest.size / 2;
    this.#running = this.#compactSegment(oldest).finally(() => {
      this.#running = undefined;
      const isEmptied = state.liveBytes.bytesIn(oldest.sequence) === 0;
      if (isEmptied && oldest.sequence < this.#deletedBefore) this.#mayStart = true;
      this.startIfDue();
    });
  }

  /** Resolves once no compaction is in progress. Call before closing the log. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  #isDue(oldest: Segment): boolean {
    const { state, segmentBytes, isLowOnSpace } = this.#context;
    const { liveBytes, segments, current, carryOverBytes } = state;
    if (liveBytes.bytesIn(oldest.sequence) === 0)
      return state.segmentsWithCorruptValues.has(oldest.sequence);
    // All segments but `current` are closed. Each starts with a header block and repeated metadata
    // (the carry-over), which do not count as dead bytes.
    const overheadBytes = (segments.length - 1) * (blockBytes + carryOverBytes);
    const closedBytes = state.bytesUsed - current.size - overheadBytes;
    const closedLiveBytes = liveBytes.totalBytes - liveBytes.bytesIn(current.sequence);
    const deadBytes = closedBytes - closedLiveBytes;
    if (deadBytes > Math.max(deadSegmentsMax * segmentBytes, liveBytes.totalBytes)) return true;
    return deadBytes >= segmentBytes && isLowOnSpace();
  }

  async #compactSegment(segment: Segment): Promise<void> {
    const { state, appender, logger } = this.#context;
    this.#hasSkippedRecord = false;
    segment.readerCount += 1;
    try {
      await this.#copyLiveRecords(segment);
      await this.#appendCopies();
      if (!this.#hasSkippedRecord) state.segmentsWithCorruptValues.delete(segment.sequence);
      // Record on disk that the segment is no longer needed. Only then can it be reclaimed.
      appender.scheduleTruncationWrite();
    } catch (error) {
      const { code } = error as RslError;
      if (code === 'RSL_STORAGE_FULL') return;
      if (code === 'RSL_CONTRACT_VIOLATION') throw error;
      // Stop compacting: segments are reclaimed in order, so this one blocks all newer ones.
      this.#isStopped = true;
      logger.warn({ err: error, file: segment.file }, 'failed to compact a segment');
    } finally {
      segment.readerCount -= 1;
      this.#copies = [];
      this.#copyBytes = 0;
    }
  }

  async #copyLiveRecords(segment: Segment): Promise<void> {
    const reader = await this.#context.shortageWaiter.run(() => SegmentReader.open(segment));
    const bytesMax = Math.min(copyBatchBytesMax, this.#context.segmentBytes / 8);
    try {
      const { firstWriteGroupNumber } = segment.header;
      const { end, offset, problem } = await reader.scan(
        blockBytes,
        firstWriteGroupNumber,
        (memory, writeGroupAt, header, corrupt) => {
          forEachRecord(memory, writeGroupAt, header, (record) => {
            this.#collectIfLive(
              segment,
              record,
              memory,
              writeGroupAt,
              header,
              corrupt.has(record.at),
            );
            return true;
          });
          return this.#copyBytes < bytesMax ? undefined : this.#appendCopies();
        },
        segment.end,
      );
      if (end < segment.end) throw new CorruptionError(segment.file, offset, problem);
    } finally {
      await reader.close();
    }
  }

  #collectIfLive(
    { sequence, file }: Segment,
    stored: StoredRecord,
    memory: ByteView,
    writeGroupAt: number,
    header: WriteGroupHeader,
    isCorrupt: boolean,
  ): void {
    const { kind, slot, valueAt, length, checksum } = stored;
    const owner = this.#context.state.owners.get(stored.ownerId);
    if (owner === undefined) return;
    const offset = header.offset + valueAt - writeGroupAt;
    const ballot = ballotOf(stored, memory);
    const from = { segment: sequence, offset, ballot };
    if (kind === outcomesKind) {
      const outcomesKey = recordKeyOf(sequence, header.offset + stored.at - writeGroupAt);
      if (!owner.outcomes.has(outcomesKey)) return;
      const record = decodeRecord(memory, stored);
      if (record?.kind !== 'outcomes') return owner.releaseOutcomes(outcomesKey); // It is corrupt.
      this.#addCopy({ owner, record, from: undefined, outcomesKey }, recordBytesOf(stored));
    } else if (isSlotRecord(stored) && !isCorrupt) {
      if (!isLiveAt(owner, slot, from)) return;
      const value = { bytes: memory.bytes.slice(valueAt, valueAt + length), checksum };
      const record: RecordCopy['record'] =
        ballot === undefined
          ? { kind: 'decided', slot, value }
          : { kind: 'vote', slot, vote: { ballot, value } };
      this.#addCopy({ owner, record, from }, recordBytesOf(stored));
    } else if (isSlotRecord(stored) && isLiveAt(owner, slot, from)) {
      // The value became corrupt after the log was opened.
      throw new CorruptionError(file, offset, `the value of slot ${slot} has become unreadable`);
    } else if (isSlotRecord(stored) || kind === lostVoteKind || kind === lostDecidedKind) {
      if (!owner.isDamaged(slot)) return;
      const isVote = kind === lostVoteKind || ballot !== undefined;
      const record: RecordCopy['record'] = isVote
        ? { kind: 'lost-vote', slot, ballot: ballotAt(memory.view, stored.at) }
        : { kind: 'lost-decided', slot };
      this.#addCopy({ owner, record, from: undefined }, recordBytesOf({ length: 0 }));
    }
  }

  #addCopy(copy: RecordCopy, bytes: number): void {
    this.#copies.push(copy);
    this.#copyBytes += bytes;
  }

  /**
   * Appends the collected copies that are still valid. A copy must not be written after a newer
   * record for its slot, or after the deletion of its replica. Nor may it be written after a change
   * of store ID, which makes the replica a new acceptor and discards its votes.
   */
  async #appendCopies(): Promise<void> {
    const collected = this.#copies;
    this.#copies = [];
    this.#copyBytes = 0;
    const copies = collected.filter((copy) => this.#admitCopy(copy));
    if (copies.length === 0) return;
    copies.sort((a, b) => a.owner.id - b.owner.id || a.record.slot - b.record.slot);
    const isRelocated = true;
    const writeGroup = buildWriteGroup(
      copies.map(({ record }) => record),
      copies.map(({ owner }) => owner.id),
      isRelocated,
    );
    await new Promise<void>((resolve, reject) => {
      this.#context.appender.append(writeGroup, (error) => (error ? reject(error) : resolve()));
    });
    // If a crash precedes the segment's removal, both copies count as live until their truncation.
    for (const { owner, outcomesKey } of copies)
      if (outcomesKey !== undefined) owner.releaseOutcomes(outcomesKey);
    requires(
      () => copies.every(({ owner, record, from }) => !from || !isLiveAt(owner, record.slot, from)),
      'file-11: a copied value is no longer live at its old location',
    );
  }

  #admitCopy({ owner, record: { slot }, from, outcomesKey }: RecordCopy): boolean {
    if (outcomesKey !== undefined && !owner.isDeleted) return owner.outcomes.has(outcomesKey);
    if (owner.hasPendingValue(slot) || owner.isChangingStoreId || owner.isDeleted) {
      this.#hasSkippedRecord = true;
      return false;
    }
    return from === undefined ? owner.isDamaged(slot) : isLiveAt(owner, slot, from);
  }
}

function isLiveAt(
  owner: RecordOwner,
  slot: Slot,
  { segment, offset, ballot }: SourceLocation,
): boolean {
  const entry = owner.index.find(slot);
  if (entry?.segment !== segment || entry.offset !== offset) return false;
  return ballot && entry.ballot ? sameBallot(ballot, entry.ballot) : ballot === entry.ballot;
}
