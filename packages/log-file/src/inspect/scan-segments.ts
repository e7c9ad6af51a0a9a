/** Scans all segment files of a log for inspection, and summarizes each replica's stored state. */
import fs from 'node:fs';
import type { StoreId } from '@rsl/core';
import { compareFileIds, type CopyStatus, type DamageList } from '@rsl/storage';
import { type StoreIdentity, segmentFile } from '../format/directory.ts';
import { findSegmentMismatch } from '../read/recover.ts';
import { blockBytes } from '../format/record.ts';
import { Segment } from '../read/segment.ts';
import { readFirstBlock, readSegmentHeader, type SegmentHeader } from '../format/segment-header.ts';
import type { WriteGroupVisitor } from '../read/segment-reader.ts';
import type {
  InspectedSegment,
  InspectedStore,
  InspectLogOptions,
  LogTail,
} from '@rsl/storage/inspect';
import { RecordCollector, type LostSlotsByOwner } from './record-collector.ts';
import { reportDamageOrRethrow, walkSegment } from './walk-segment.ts';

const listAttemptsMax = 20;

export interface SegmentScanOptions {
  readonly directory: string;
  readonly listSegments: () => readonly number[];
  readonly identity: StoreIdentity | undefined;
  readonly visit: InspectLogOptions['visit'];
  readonly onProgress?: InspectLogOptions['onProgress'];
}

export interface SegmentScanResult {
  readonly segments: readonly InspectedSegment[];
  readonly stores: readonly InspectedStore[];
  readonly tail: LogTail | undefined;
  /** True for a log that several replicas can share. */
  readonly isShared: boolean;
  /** The number of the last write group (atomic append) that added records to the log. */
  readonly position: number;
}

/**
 * Scans the log and adds any problems to `damage`. If the first pass finds corrupt ("lost") values,
 * a second pass tracks all records of those slots, because the log may hold an earlier, intact
 * copy.
 */
export async function scanSegments(
  options: SegmentScanOptions,
  damage: DamageList,
): Promise<SegmentScanResult> {
  const damageCountBefore = damage.count;
  const { result, lost } = await new ScanPass(options, damage, new Map()).run();
  if (lost.size === 0) return result;
  damage.rollBackTo(damageCountBefore);
  return (await new ScanPass({ ...options, visit: undefined }, damage, lost).run()).result;
}

interface SegmentFile {
  readonly sequence: number;
  readonly file: string;
  readonly bytes: number;
  /** Whether this file is a copy of the file that the log originally wrote. */
  readonly copyStatus: CopyStatus;
  /** Undefined if the header is unreadable or belongs to another segment. */
  readonly segment: Segment | undefined;
}

class ScanPass {
  readonly #options: SegmentScanOptions;
  readonly #damage: DamageList;
  readonly #collector: RecordCollector;
  #tail: LogTail | undefined;

  constructor(options: SegmentScanOptions, damage: DamageList, lostSlots: LostSlotsByOwner) {
    this.#options = options;
    this.#damage = damage;
    this.#collector = new RecordCollector(options.identity, damage, lostSlots);
  }

  async run(): Promise<{ readonly result: SegmentScanResult; readonly lost: LostSlotsByOwner }> {
    const files = this.#readHeaders();
    const segments: InspectedSegment[] = [];
    for (const [i, file] of files.entries()) segments.push(await this.#scanSegment(file, i, files));
    this.#collector.finish();
    this.#checkOldestSegment(files);
    const lost = this.#collector.lostSlotsByOwner();
    const { isShared, position } = this.#collector;
    const stores = this.#collector.toReports();
    return { lost, result: { segments, stores, tail: this.#tail, isShared, position } };
  }

  /**
   * Reads all segment headers. Starts over if a running replica deleted the newest listed file
   * before its header was read.
   */
  #readHeaders(): readonly SegmentFile[] {
    const damageCountBefore = this.#damage.count;
    for (let attempts = 1; ; attempts++) {
      const sequences = this.#options.listSegments();
      this.#checkGaps(sequences);
      const files = sequences.flatMap((sequence) => this.#readHeader(sequence));
      if (attempts === listAttemptsMax || files.at(-1)?.sequence === sequences.at(-1)) return files;
      this.#damage.rollBackTo(damageCountBefore);
    }
  }

  /** Reports damage if the oldest segment that the log still needs is missing. */
  #checkOldestSegment(files: readonly SegmentFile[]): void {
    const [oldest] = files;
    const newest = files.at(-1);
    if (oldest === undefined || newest === undefined || isFileGone(newest)) return;
    if (oldest.sequence <= Math.max(this.#collector.oldestNeededSegment, 1)) return;
    const file = segmentFile(this.#options.directory, oldest.sequence - 1);
    this.#damage.add(file, 0, 'the segment is missing');
  }

  #checkGaps(sequences: readonly number[]): void {
    const { directory } = this.#options;
    for (const [i, sequence] of sequences.entries()) {
      const previous = sequences[i - 1];
      if (previous === undefined || previous === sequence - 1) continue;
      const furtherMissing = sequence - previous - 2;
      const suffix = furtherMissing === 0 ? '' : `, along with ${furtherMissing} more after it`;
      this.#damage.add(segmentFile(directory, previous + 1), 0, `the segment is missing${suffix}`);
    }
  }

  /** Reads a segment's header. Returns one entry, or none if the file has just been deleted. */
  #readHeader(sequence: number): SegmentFile[] {
    const { directory, identity } = this.#options;
    const file = segmentFile(directory, sequence);
    const firstBlock = this.#tryReadFirstBlock(file);
    if (firstBlock === 'gone') return [];
    if (firstBlock === undefined)
      return [{ sequence, file, bytes: 0, copyStatus: 'original', segment: undefined }];
    const { block, size: bytes, fileId } = firstBlock;
    const header = readSegmentHeader(block);
    // A string describes why the header is invalid.
    if (typeof header === 'string') {
      this.#damage.add(file, 0, header);
      return [{ sequence, file, bytes, copyStatus: 'original', segment: undefined }];
    }
    const mismatch = findSegmentMismatch(header, sequence, bytes, identity);
    if (mismatch !== undefined) this.#damage.add(file, mismatch.offset, mismatch.problem);
    const copyStatus = hasCurrentStoreId(header, identity?.store)
      ? compareFileIds(header.fileId, fileId)
      : 'original';
    // If the file is shorter than its header says, read the part that exists.
    const size = Math.min(header.size, bytes);
    const canInspect = mismatch === undefined || mismatch.isOnlySizeWrong;
    const segment = canInspect ? new Segment(file, { ...header, size }) : undefined;
    // Inspection does not need the segment's index of slots.
    if (segment !== undefined) segment.table = undefined;
    return [{ sequence, file, bytes, copyStatus, segment }];
  }

  /** Returns the first block, `'gone'` if the file was deleted, or undefined after a read error. */
  #tryReadFirstBlock(file: string): ReturnType<typeof readFirstBlock> | 'gone' | undefined {
    try {
      return readFirstBlock(file);
    } catch (error) {
      if (!fs.existsSync(file)) return 'gone';
      reportDamageOrRethrow(error, file, 0, this.#damage);
      return undefined;
    }
  }

  async #scanSegment(
    entry: SegmentFile,
    i: number,
    files: readonly SegmentFile[],
  ): Promise<InspectedSegment> {
    const { sequence, file, bytes, copyStatus, segment } = entry;
    const summary = { sequence, file, bytes, copyStatus, wasRemoved: false };
    if (segment === undefined) return { ...summary, store: undefined, usedBytes: 0, groups: 0 };
    const damageCountBefore = this.#damage.count;
    const nextFile = files[i + 1];
    const nextHeader = nextFile?.sequence === sequence + 1 ? nextFile.segment?.header : undefined;
    const [bytesBefore, bytesTotal] = [totalBytesOf(files.slice(0, i)), totalBytesOf(files)];
    let groups = 0;
    const collect = this.#createVisitor(segment, i === 0);
    const visit: WriteGroupVisitor = (memory, at, header, lost) => {
      groups += 1;
      this.#options.onProgress?.(bytesBefore + header.offset, bytesTotal);
      return collect(memory, at, header, lost);
    };
    this.#collector.beginSegment(segment);
    const { end, torn } = await walkSegment(segment, nextHeader, visit, this.#damage);
    const wasRemoved = isFileGone(segment);
    // Problems in a file that was removed during the scan are not damage to the log.
    if (wasRemoved) this.#damage.rollBackTo(damageCountBefore);
    if (nextFile === undefined) this.#tail = { file, offset: end, torn };
    return { ...summary, wasRemoved, store: segment.header.store, usedBytes: end, groups };
  }

  #createVisitor(segment: Segment, isOldest: boolean): WriteGroupVisitor {
    const { visit } = this.#options;
    return (memory, at, header, lost) => {
      // A segment's first write group must be a carry-over, which repeats the log's metadata.
      // No other write group may be a carry-over.
      const isFirstGroup = header.offset === blockBytes;
      if (header.isCarryOver !== isFirstGroup) {
        this.#damage.add(segment.file, header.offset, 'missing or misplaced carry-over group');
      }
      const writeGroup = this.#collector.applyWriteGroup(segment, memory, at, header, lost);
      // Skip a carry-over if `visit` has already seen its records. That is not the case in the
      // oldest segment, or if the end of the previous segment was lost.
      if (header.isCarryOver && !isOldest && !segment.header.followsLostTail) return undefined;
      return visit?.(writeGroup);
    };
  }
}

const totalBytesOf = (files: readonly SegmentFile[]): number =>
  files.reduce((sum, { bytes }) => sum + bytes, 0);

const hasCurrentStoreId = ({ store }: SegmentHeader, current: StoreId | undefined): boolean =>
  current === undefined || store === current;

/** True if a running replica has removed the segment. Segment file names are never reused. */
const isFileGone = ({ file }: { readonly file: string }): boolean => !fs.existsSync(file);
