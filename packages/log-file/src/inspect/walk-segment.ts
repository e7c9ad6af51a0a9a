/**
 * One segment from front to back, also behind what is damaged: the next header that verifies is
 * gone on from. What does not verify is read a second time before it is called damage: who looks
 * into a log that is in use may have met a write half way.
 */
import { CorruptionError } from '@rsl/core';
import { blockBytes, type StoredGroupHeader } from '../format/record.ts';
import type { Segment } from '../read/segment.ts';
import type { SegmentHeader } from '../format/segment-header.ts';
import { type GroupScanResult, SegmentReader, type GroupVisitor } from '../read/segment-reader.ts';
import { AppendReader, type LoadedGroup } from '../read/append-reader.ts';
import type { DamageList } from './damage-list.ts';

export interface WalkResult {
  /** Behind the last group that verifies. */
  readonly end: number;
  /** Part of another write is there. */
  readonly torn: boolean;
}

/** `next` is the header of the segment behind it, if there is one that can be read. */
export async function walkSegment(
  segment: Segment,
  next: SegmentHeader | undefined,
  visit: GroupVisitor,
  damages: DamageList,
): Promise<WalkResult> {
  const walker = new Walker(segment, next, visit, damages);
  try {
    return await walker.run();
  } catch (error) {
    recordReadError(error, segment.file, walker.at, damages);
    return { end: walker.at, torn: false };
  }
}

/** What the medium does not give is damage; what the process may not see is not. */
export function recordReadError(
  error: unknown,
  file: string,
  offset: number,
  damages: DamageList,
): void {
  const { code, message } = error as NodeJS.ErrnoException;
  if (error instanceof CorruptionError) {
    damages.add(file, error.offset, 'it reads differently the second time');
  } else if (code === undefined || /^(RSL_|ERR_|EACCES|EPERM|EMFILE|ENFILE|EPIPE)/.test(code)) {
    throw error;
  } else damages.add(file, offset, message);
}

class Walker {
  readonly #segment: Segment;
  readonly #next: SegmentHeader | undefined;
  readonly #visit: GroupVisitor;
  readonly #damages: DamageList;
  #number: number;
  /** Behind the last group that was visited, or where the next one is. */
  at = blockBytes;

  constructor(
    segment: Segment,
    next: SegmentHeader | undefined,
    visit: GroupVisitor,
    damages: DamageList,
  ) {
    this.#segment = segment;
    this.#next = next;
    this.#visit = visit;
    this.#damages = damages;
    this.#number = segment.header.firstGroupNumber;
  }

  async run(): Promise<WalkResult> {
    const reader = await SegmentReader.open(this.#segment);
    try {
      for (let doubted = 0; ; ) {
        const good = await this.#groups(reader);
        const problem = await this.#problem(reader, good);
        if (problem === undefined) return { end: good.end, torn: await this.#isTorn(reader, good) };
        if (doubted !== good.end && !this.#damages.isFull) {
          doubted = good.end;
          reader.discardBuffer();
          continue;
        }
        this.#damages.add(this.#segment.file, good.offset, problem);
        if (!(await this.#goOn(reader, good))) return { end: good.end, torn: false };
      }
    } finally {
      await reader.close();
    }
  }

  async #groups(reader: SegmentReader): Promise<GroupScanResult> {
    const visit: GroupVisitor = (memory, at, header, lost) => {
      this.at = header.offset + header.length;
      if (lost.size === 0 || this.#damages.isFull) return this.#visit(memory, at, header, lost);
      const again = this.#readAgain(header);
      return this.#visit(again.memory, again.at, again.header, again.lost);
    };
    const good = await reader.scanGroups(this.at, this.#number, visit, this.#next?.previousEnd);
    this.#number = good.nextGroupNumber;
    return good;
  }

  #readAgain({ offset }: StoredGroupHeader): LoadedGroup {
    const reader = new AppendReader(this.#segment);
    try {
      return reader.readGroupAt(offset);
    } finally {
      reader.close();
    }
  }

  /** Why that the groups end there is damage; undefined if it is not. */
  async #problem(reader: SegmentReader, good: GroupScanResult): Promise<string | undefined> {
    const next = this.#next;
    if (next === undefined) {
      const synced = await reader.findSyncedExtent(good.end, good.nextGroupNumber);
      if (synced.through <= good.end) return undefined;
      return `${good.problem}, but the group at byte ${synced.markerOffset} says that it was synced`;
    }
    if (good.end < next.previousEnd) return good.problem;
    if (good.end === next.previousEnd && good.nextGroupNumber === next.firstGroupNumber)
      return undefined;
    return `the next segment says that it ends at byte ${next.previousEnd}, with group ${
      next.firstGroupNumber - 1
    }`;
  }

  /** At the next group behind the bad one. */
  async #goOn(reader: SegmentReader, good: GroupScanResult): Promise<boolean> {
    const found = await reader.findNextGroup(good.end, good.nextGroupNumber + 1);
    if (found === undefined) return false;
    this.at = found.offset;
    this.#number = found.number;
    return true;
  }

  async #isTorn(
    reader: SegmentReader,
    { end, nextGroupNumber }: GroupScanResult,
  ): Promise<boolean> {
    return (
      this.#next === undefined && (await reader.findNextGroup(end, nextGroupNumber)) !== undefined
    );
  }
}
