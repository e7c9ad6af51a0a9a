/**
 * Scans one segment (log file) for inspection, and resumes at the next valid header after damage.
 * Invalid data is read twice before it is reported, as the first read may have raced with a write.
 */
import { CorruptionError } from '@rsl/core';
import type { DamageList } from '@rsl/storage';
import { blockBytes, type WriteGroupHeader } from '../format/record.ts';
import type { Segment } from '../read/segment.ts';
import type { SegmentHeader } from '../format/segment-header.ts';
import {
  type WriteGroupScan,
  SegmentReader,
  type WriteGroupVisitor,
} from '../read/segment-reader.ts';
import { WriteGroupReader, type LoadedWriteGroup } from '../read/write-group-reader.ts';

export interface WalkResult {
  /** The end offset of the last valid write group (the records of one atomic append). */
  readonly end: number;
  /** True if an incomplete write follows `end`. */
  readonly torn: boolean;
}

/**
 * Calls `visit` for each valid write group, and adds any problems to `damage`. `nextHeader` is the
 * following segment's header, if that segment exists and is readable.
 */
export async function walkSegment(
  segment: Segment,
  nextHeader: SegmentHeader | undefined,
  visit: WriteGroupVisitor,
  damage: DamageList,
): Promise<WalkResult> {
  const walker = new SegmentWalker(segment, nextHeader, visit, damage);
  try {
    return await walker.run();
  } catch (error) {
    reportDamageOrRethrow(error, segment.file, walker.offset, damage);
    return { end: walker.offset, torn: false };
  }
}

const codesUnrelatedToDamage = /^(RSL_|ERR_|EACCES|EPERM|EMFILE|ENFILE|EPIPE)/;

/** Records an error as damage if it indicates a bad disk. Rethrows any other error. */
export function reportDamageOrRethrow(
  error: unknown,
  file: string,
  offset: number,
  damage: DamageList,
): void {
  const { code, message } = error as NodeJS.ErrnoException;
  if (error instanceof CorruptionError) {
    damage.add(file, error.offset, 'the data changed between two reads');
  } else if (code === undefined || codesUnrelatedToDamage.test(code)) {
    throw error;
  } else damage.add(file, offset, message);
}

class SegmentWalker {
  readonly #segment: Segment;
  readonly #nextHeader: SegmentHeader | undefined;
  readonly #visit: WriteGroupVisitor;
  readonly #damage: DamageList;
  #groupNumber: number;
  /** Where the scan continues. It starts after the segment's header block. */
  offset = blockBytes;

  constructor(
    segment: Segment,
    nextHeader: SegmentHeader | undefined,
    visit: WriteGroupVisitor,
    damage: DamageList,
  ) {
    this.#segment = segment;
    this.#nextHeader = nextHeader;
    this.#visit = visit;
    this.#damage = damage;
    this.#groupNumber = segment.header.firstWriteGroupNumber;
  }

  async run(): Promise<WalkResult> {
    const reader = await SegmentReader.open(this.#segment);
    try {
      for (let lastRereadOffset = 0; ;) {
        const scan = await this.#scan(reader);
        const problem = await this.#findProblem(reader, scan);
        if (problem === undefined) return { end: scan.end, torn: await this.#isTorn(reader, scan) };
        if (lastRereadOffset !== scan.end && !this.#damage.isFull) {
          lastRereadOffset = scan.end;
          reader.discardBuffer();
          continue;
        }
        this.#damage.add(this.#segment.file, scan.offset, problem);
        if (!(await this.#skipDamage(reader, scan))) return { end: scan.end, torn: false };
      }
    } finally {
      await reader.close();
    }
  }

  async #scan(reader: SegmentReader): Promise<WriteGroupScan> {
    const visit: WriteGroupVisitor = (memory, at, header, corruptRecords) => {
      this.offset = header.offset + header.length;
      const shouldReread = corruptRecords.size > 0 && !this.#damage.isFull;
      if (!shouldReread) return this.#visit(memory, at, header, corruptRecords);
      const reread = this.#readAgain(header);
      return this.#visit(reread.memory, reread.at, reread.header, reread.corruptRecords);
    };
    const scan = await reader.scan(
      this.offset,
      this.#groupNumber,
      visit,
      this.#nextHeader?.previousEnd,
    );
    this.#groupNumber = scan.nextGroupNumber;
    return scan;
  }

  #readAgain({ offset }: WriteGroupHeader): LoadedWriteGroup {
    const reader = new WriteGroupReader(this.#segment);
    try {
      return reader.loadWriteGroup(offset);
    } finally {
      reader.close();
    }
  }

  /** Describes the damage at which the scan stopped, or returns undefined at a normal end. */
  async #findProblem(reader: SegmentReader, scan: WriteGroupScan): Promise<string | undefined> {
    const nextHeader = this.#nextHeader;
    if (nextHeader === undefined) {
      const synced = await reader.loadSyncedExtent(scan.end, scan.nextGroupNumber);
      if (synced.end <= scan.end) return undefined;
      const proof = `the write group at byte ${synced.proofOffset} shows that it was synced`;
      return `${scan.problem}, but ${proof}`;
    }
    const { previousEnd, firstWriteGroupNumber } = nextHeader;
    if (scan.end < previousEnd) return scan.problem;
    // A gap in the numbers is allowed if the next header records that write groups were lost.
    const isNumberValid =
      scan.nextGroupNumber === firstWriteGroupNumber || nextHeader.followsLostTail;
    if (scan.end === previousEnd && isNumberValid) return undefined;
    const lastNumber = firstWriteGroupNumber - 1;
    return `the next segment expects write group ${lastNumber} to end at byte ${previousEnd}`;
  }

  /** Moves to the next valid write group after the damage. Returns false if there is none. */
  async #skipDamage(reader: SegmentReader, scan: WriteGroupScan): Promise<boolean> {
    const header = await reader.findNextHeader(scan.resumeAt, scan.nextGroupNumber + 1);
    if (header === undefined) return false;
    this.offset = header.offset;
    this.#groupNumber = header.number;
    return true;
  }

  async #isTorn(reader: SegmentReader, scan: WriteGroupScan): Promise<boolean> {
    if (this.#nextHeader !== undefined) return false;
    return (await reader.findNextHeader(scan.end, scan.nextGroupNumber)) !== undefined;
  }
}
