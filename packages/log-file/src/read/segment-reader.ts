/** Reads a segment (log file) sequentially, and verifies each write group (one atomic append). */
import fs, { type FileHandle } from 'node:fs/promises';
import { CorruptionError } from '@rsl/core';
import { type ByteView, byteViewOf } from '@rsl/storage';
import {
  forEachRecord,
  writeGroupAlignment,
  writeGroupHeaderBytes,
  isSlotRecord,
  hasWriteGroupMagic,
  readWriteGroupHeader,
  type WriteGroupHeader,
  isValueIntact,
  outcomesKind,
} from '../format/record.ts';
import type { Segment } from './segment.ts';

const chunkBytes = 1024 * 1024;

/** Receives the write group at offset `at` in `memory`. The memory is reused after the visit. */
export type WriteGroupVisitor = (
  memory: ByteView,
  at: number,
  header: WriteGroupHeader,
  /** The offsets in `memory` of the records whose values fail their checksum. */
  corruptRecords: ReadonlySet<number>,
) => void | Promise<void>;

export const noCorruptRecords: ReadonlySet<number> = new Set();

/** How far a segment is known to have been synced: up to offset `end`. */
export interface SyncedExtent {
  readonly end: number;
  /** The offset of the write group whose header recorded `end`, if any. */
  readonly proofOffset: number | undefined;
}

/** Where the valid write groups end, and why the scan stopped there. */
export interface WriteGroupScan {
  readonly end: number;
  readonly nextGroupNumber: number;
  readonly problem: string;
  /** The offset of the problem, at or after `end`. */
  readonly offset: number;
  /**
   * Where to search for a later write group. This is past the invalid one if its header is intact,
   * so that no bytes are checksummed once for each header that claims them.
   */
  readonly resumeAt: number;
}

export class SegmentReader {
  readonly #handle: FileHandle;
  readonly #segment: Segment;
  #memory: ByteView = byteViewOf(new Uint8Array(0));
  /** The range of the file that is in `#memory`. */
  #from = 0;
  #to = 0;
  /** The result of `loadSyncedExtent`. It is cached because synced data stays synced. */
  #synced: SyncedExtent | undefined;

  private constructor(file: FileHandle, segment: Segment) {
    this.#handle = file;
    this.#segment = segment;
  }

  static async open(segment: Segment): Promise<SegmentReader> {
    return new SegmentReader(await fs.open(segment.file, 'r'), segment);
  }

  close(): Promise<void> {
    return this.#handle.close();
  }

  /**
   * Visits the write groups from offset `start` up to the first invalid one.
   *
   * If a synced write group has a corrupt slot value, the scan continues. If the group is not known
   * to be synced, the scan ends, because the write may be torn. `knownSyncedEnd` is the offset up
   * to which the segment was synced, and defaults to the result of `loadSyncedExtent`.
   */
  async scan(
    start: number,
    firstNumber: number,
    visit: WriteGroupVisitor,
    knownSyncedEnd?: number,
  ): Promise<WriteGroupScan> {
    const { size, checksumSeed } = this.#segment;
    let end = start;
    let nextGroupNumber = firstNumber;
    const stop = (problem: string, offset = end, resumeAt = end): WriteGroupScan => ({
      end,
      nextGroupNumber,
      problem,
      offset,
      resumeAt,
    });
    for (;;) {
      if (end + writeGroupHeaderBytes > size) return stop('the segment is full');
      if (!this.#isLoaded(end, writeGroupHeaderBytes)) await this.#load(end, writeGroupHeaderBytes);
      const header = readWriteGroupHeader(this.#memory, end - this.#from, end, checksumSeed);
      if (header === undefined) return stop('no valid write group');
      const { number } = header;
      if (number !== nextGroupNumber)
        return stop(`expected write group ${nextGroupNumber}, got ${number}`);
      if (end + header.length > size) return stop('the write group overruns the segment');
      if (!this.#isLoaded(end, header.length)) await this.#load(end, header.length);
      const damage = findDamage(this.#memory, end - this.#from, header);
      if (damage !== undefined) {
        const syncedEnd = knownSyncedEnd ?? (await this.loadSyncedExtent(end, number)).end;
        const isMetadataCorrupt = damage.corruptRecords === undefined;
        const mayBeTorn = syncedEnd <= end;
        if (isMetadataCorrupt || mayBeTorn)
          return stop(damage.problem, end + damage.offset, end + header.length);
        // Load the write group again if `loadSyncedExtent` has reused the buffer.
        if (!this.#isLoaded(end, header.length)) await this.#load(end, header.length);
      }
      const at = end - this.#from;
      const corruptRecords =
        damage?.corruptRecords === undefined
          ? noCorruptRecords
          : shiftOffsets(damage.corruptRecords, at);
      const visiting = visit(this.#memory, at, header, corruptRecords);
      if (visiting !== undefined) await visiting;
      end += header.length;
      nextGroupNumber += 1;
    }
  }

  /**
   * Finds how far the segment was synced, by reading `syncedOffset` in the headers from offset
   * `from` on. Ignores write groups numbered below `numberMin`. The mere presence of later data
   * proves nothing, because blocks may reach the disk in any order. The first call overwrites the
   * read buffer, and later calls return its result.
   */
  async loadSyncedExtent(from: number, numberMin: number): Promise<SyncedExtent> {
    this.#synced ??= await this.#readSyncedExtent(from, numberMin);
    return this.#synced;
  }

  async #readSyncedExtent(from: number, numberMin: number): Promise<SyncedExtent> {
    const { size, checksumSeed, sequence } = this.#segment;
    let synced: SyncedExtent = { end: 0, proofOffset: undefined };
    for (let at = from; at + writeGroupHeaderBytes <= size; at += writeGroupAlignment) {
      if (!this.#isLoaded(at, writeGroupHeaderBytes)) await this.#load(at, writeGroupHeaderBytes);
      if (!hasWriteGroupMagic(this.#memory.view, at - this.#from)) continue;
      const header = readWriteGroupHeader(this.#memory, at - this.#from, at, checksumSeed);
      if (header === undefined || header.number < numberMin) continue;
      if (header.syncedSegment === sequence && header.syncedOffset > synced.end) {
        synced = { end: header.syncedOffset, proofOffset: at };
      }
    }
    return synced;
  }

  /** Searches from offset `from` for the header of a write group numbered `numberMin` or more. */
  async findNextHeader(from: number, numberMin: number): Promise<WriteGroupHeader | undefined> {
    const { size, checksumSeed } = this.#segment;
    for (let at = from; at + writeGroupHeaderBytes <= size; at += writeGroupAlignment) {
      if (!this.#isLoaded(at, writeGroupHeaderBytes)) await this.#load(at, writeGroupHeaderBytes);
      if (!hasWriteGroupMagic(this.#memory.view, at - this.#from)) continue;
      const header = readWriteGroupHeader(this.#memory, at - this.#from, at, checksumSeed);
      if (header !== undefined && header.number >= numberMin) return header;
    }
    return undefined;
  }

  discardBuffer(): void {
    this.#to = this.#from;
  }

  #isLoaded(offset: number, bytes: number): boolean {
    return this.#from <= offset && offset + bytes <= this.#to;
  }

  /** Reads at least `bytes` from `offset` into `#memory`. Throws if the file ends too early. */
  async #load(offset: number, bytes: number): Promise<void> {
    const length = Math.min(Math.max(bytes, chunkBytes), this.#segment.size - offset);
    if (this.#memory.bytes.length < length) this.#memory = byteViewOf(new Uint8Array(length));
    this.#from = offset;
    this.#to = offset;
    while (this.#to < offset + length) {
      const at = this.#to - offset;
      const { bytesRead } = await this.#handle.read(this.#memory.bytes, at, length - at, this.#to);
      const { file } = this.#segment;
      if (bytesRead === 0) throw new CorruptionError(file, this.#to, 'unexpected end of file');
      this.#to += bytesRead;
    }
  }
}

export interface WriteGroupDamage {
  readonly problem: string;
  /** The offset of the problem. This and `corruptRecords` are relative to the write group. */
  readonly offset: number;
  /** The offsets of the records with corrupt slot values. Undefined if anything else is corrupt. */
  readonly corruptRecords: ReadonlySet<number> | undefined;
}

/**
 * Verifies the checksums of a write group's records. Returns undefined if all are intact. Skips the
 * values of `outcomes` records, which must not invalidate their write group even if it may be torn.
 * `decodeRecord` verifies those values.
 */
export function findDamage(
  memory: ByteView,
  at: number,
  header: WriteGroupHeader,
): WriteGroupDamage | undefined {
  let firstProblem: { problem: string; offset: number } | undefined;
  let isMetadataCorrupt = false;
  const corruptRecords = new Set<number>();
  const areHeadersValid = forEachRecord(memory, at, header, (record) => {
    if (record.kind === outcomesKind || isValueIntact(memory.bytes, record)) return true;
    const suffix = isSlotRecord(record) ? ` of slot ${record.slot}` : '';
    firstProblem ??= {
      problem: `a value${suffix} fails its checksum`,
      offset: record.valueAt - at,
    };
    corruptRecords.add(record.at - at);
    isMetadataCorrupt ||= !isSlotRecord(record);
    return true;
  });
  if (!areHeadersValid) {
    const problem = 'the record headers fail their checksum';
    return { problem, offset: writeGroupHeaderBytes, corruptRecords: undefined };
  }
  return (
    firstProblem && {
      ...firstProblem,
      corruptRecords: isMetadataCorrupt ? undefined : corruptRecords,
    }
  );
}

export const shiftOffsets = (offsets: ReadonlySet<number>, by: number): ReadonlySet<number> =>
  new Set([...offsets].map((offset) => offset + by));
