/** Reads values by slot directly from the log's files (*segments*), independently of the writer. */
import fs from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import { CorruptionError, LogTruncatedError, type Slot } from '@rsl/core';
import type { StoredValue } from '@rsl/core/protocol';
import { SlotIndex, type ValueLocation } from '@rsl/storage';
import { forEachValue, type LogState } from './log-state.ts';
import { blockBytes } from '../format/record.ts';
import { type Segment, withPinnedSegments } from './segment.ts';
import { SegmentReader, type WriteGroupVisitor } from './segment-reader.ts';

/** Values that are at most this many bytes apart in a file are fetched with a single read. */
const gapBytesMax = 16 * 1024;
const chunkBytesMax = 4 * 1024 * 1024;

export interface LocatedValue {
  readonly segment: Segment;
  readonly location: ValueLocation;
}

/** Values in one file that are fetched with a single read. */
interface Chunk {
  readonly segment: Segment;
  readonly values: ValueLocation[];
  end: number;
}

export class LogReader {
  readonly #state: LogState;
  readonly #pendingTableLoads = new Map<Segment, Promise<void>>();

  constructor(state: LogState) {
    this.#state = state;
  }

  async read(from: Slot, to: Slot, bytesMax: number): Promise<readonly StoredValue[]> {
    const { firstSlot } = this.#state;
    if (from < firstSlot) throw new LogTruncatedError(from, firstSlot);
    const segments = [...this.#state.segments];
    return withPinnedSegments(segments, async () =>
      readValues(await this.#find(segments, from, to, bytesMax)),
    );
  }

  async #find(
    segments: readonly Segment[],
    from: Slot,
    to: Slot,
    bytesMax: number,
  ): Promise<LocatedValue[]> {
    const located: LocatedValue[] = [];
    let bytes = 0;
    for (let slot = from; slot <= to; slot++) {
      // If the slot's value is corrupt, fail rather than fall back to an older vote.
      if (this.#state.acceptor.lost.isDamaged(slot)) {
        const file = segments.find((segment) => segment.coversSlot(slot))?.file ?? '';
        throw new CorruptionError(file, 0, `the value of slot ${slot} was lost to corruption`);
      }
      const match = this.#findCached(segments, slot) ?? (await this.#loadAndFind(segments, slot));
      if (match === 'no-value') break;
      bytes += match.location.length;
      if (located.length > 0 && bytes > bytesMax) break;
      located.push(match);
    }
    return located;
  }

  /**
   * Locates the slot's value, preferring a decided value (which has no ballot) to a vote. Returns
   * undefined if a segment's slot table (its index) must be loaded first.
   */
  #findCached(segments: readonly Segment[], slot: Slot): LocatedValue | 'no-value' | undefined {
    let vote: LocatedValue | undefined;
    for (let i = segments.length - 1; i >= 0; i--) {
      const segment = segments[i] as Segment;
      if (!segment.coversSlot(slot)) continue;
      if (segment.table === undefined) return undefined;
      const location = segment.table.find(slot);
      // Ignore undecided votes from before the replica became a new acceptor (got a new store ID).
      if (location === undefined || this.#state.isObsoleteVote(segment, slot, location.ballot))
        continue;
      if (location.ballot === undefined) return { segment, location };
      vote ??= { segment, location };
    }
    return vote ?? 'no-value';
  }

  async #loadAndFind(segments: readonly Segment[], slot: Slot): Promise<LocatedValue | 'no-value'> {
    let vote: LocatedValue | undefined;
    for (let i = segments.length - 1; i >= 0; i--) {
      const segment = segments[i] as Segment;
      if (!segment.coversSlot(slot)) continue;
      const table = await this.#getSlotTable(segment);
      const location = table.find(slot);
      if (location === undefined || this.#state.isObsoleteVote(segment, slot, location.ballot))
        continue;
      if (location.ballot === undefined) return { segment, location };
      vote ??= { segment, location };
    }
    return vote ?? 'no-value';
  }

  async #getSlotTable(segment: Segment): Promise<SlotIndex> {
    while (segment.table === undefined) {
      let loading = this.#pendingTableLoads.get(segment);
      if (loading === undefined) {
        loading = loadSlotTable(segment).finally(() => this.#pendingTableLoads.delete(segment));
        this.#pendingTableLoads.set(segment, loading);
      }
      await loading;
    }
    const { table } = segment;
    this.#state.markRecentlyUsed(segment);
    return table;
  }
}

/**
 * Rebuilds a finished segment's slot table by scanning the file. The table of the segment being
 * written is always in memory.
 */
async function loadSlotTable(segment: Segment): Promise<void> {
  const table = new SlotIndex();
  const reader = await SegmentReader.open(segment);
  try {
    const { firstWriteGroupNumber } = segment.header;
    const visit: WriteGroupVisitor = (memory, offset, header, corruptOffsets) =>
      forEachValue(memory, offset, header, corruptOffsets, (value) => table.put(value));
    // Start after the segment's header, which fills the first block.
    const scan = await reader.scan(blockBytes, firstWriteGroupNumber, visit, segment.end);
    if (scan.end < segment.end) throw new CorruptionError(segment.file, scan.offset, scan.problem);
  } finally {
    await reader.close();
  }
  segment.table = table;
}

export async function readValues(located: readonly LocatedValue[]): Promise<StoredValue[]> {
  const values: StoredValue[] = [];
  for (const chunk of coalesceReads(located))
    for (const value of await readChunk(chunk)) values.push(value);
  return values;
}

export function coalesceReads(located: readonly LocatedValue[]): Chunk[] {
  const chunks: Chunk[] = [];
  for (const { segment, location } of located) {
    const last = chunks.at(-1);
    const end = location.offset + location.length;
    const start = last?.values[0]?.offset ?? 0;
    const canMerge =
      last?.segment === segment &&
      location.offset >= last.end &&
      location.offset - last.end <= gapBytesMax &&
      end - start <= chunkBytesMax;
    if (canMerge) {
      last.values.push(location);
      last.end = end;
    } else chunks.push({ segment, values: [location], end });
  }
  return chunks;
}

export async function readChunk({ segment, values, end }: Chunk): Promise<StoredValue[]> {
  const start = (values[0] as ValueLocation).offset;
  const bytes = await readRange(segment.file, start, end);
  return values.map(({ slot, ballot, offset, length, checksum }) => {
    const value = bytes.subarray(offset - start, offset - start + length);
    if (crc32(value) !== checksum) {
      throw new CorruptionError(segment.file, offset, `the value of slot ${slot} is damaged`);
    }
    return { slot, ballot, value: { bytes: value, checksum } };
  });
}

export async function readRange(file: string, from: number, to: number): Promise<Uint8Array> {
  const bytes = new Uint8Array(to - from);
  const handle = await fs.open(file, 'r').catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error;
    throw new CorruptionError(file, from, 'the file was deleted while in use');
  });
  try {
    for (let filledBytes = 0; filledBytes < bytes.length;) {
      const { bytesRead } = await handle.read(
        bytes,
        filledBytes,
        bytes.length - filledBytes,
        from + filledBytes,
      );
      if (bytesRead === 0)
        throw new CorruptionError(file, from + filledBytes, 'unexpected end of file');
      filledBytes += bytesRead;
    }
  } finally {
    await handle.close();
  }
  return bytes;
}
