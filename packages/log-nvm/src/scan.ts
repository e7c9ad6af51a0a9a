/** Iterates over the records in the NVM log's ring buffer, one chunk in memory at a time. */
import { CorruptionError } from '@rsl/core';
import { type ByteView, byteViewOf } from '@rsl/storage';
import type { Gap } from './identity.ts';
import { layout } from './layout.ts';
import type { CommittedState, NativeLog } from './native-log.ts';
import { isCorruptOutcomes, recordBytesOf, type RecordHeader, readRecordHeader } from './record.ts';

const chunkBytes = 1024 * 1024;

/** A run of whole records or, if `memory` is undefined, one cache line of corrupt data. */
export interface RingChunk {
  readonly memory: ByteView | undefined;
  readonly bytes: number;
  readonly position: number;
}

/**
 * Yields the ring's contents in [from, to). All chunks share one buffer. If a record does not fit,
 * `log.scan` returns its size as a negative number, and the buffer is enlarged.
 */
export function* readChunks(log: NativeLog, from: number, to: number): Generator<RingChunk> {
  let memory = byteViewOf(new Uint8Array(Math.max(0, Math.min(chunkBytes, to - from))));
  for (let position = from; position < to;) {
    const bytes = log.scan(position, to, memory.bytes);
    if (bytes < 0) {
      memory = byteViewOf(new Uint8Array(-bytes));
      continue;
    }
    const isIntact = bytes > 0;
    const chunk = isIntact
      ? { memory, bytes, position }
      : { memory: undefined, bytes: layout.lineBytes, position };
    yield chunk;
    position += chunk.bytes;
  }
}

/**
 * Splits the positions from `head` to `tail` into stored ranges and gaps. A gap is a range whose
 * records were lost.
 */
export function* splitAtGaps(
  { head, tail }: RingRange,
  gaps: readonly Gap[] = [],
): Generator<{ readonly from: number; readonly to: number; readonly gap?: Gap }> {
  let from = head;
  for (const gap of gaps) {
    if (gap.to <= from || gap.from > tail) continue;
    if (from < gap.from) yield { from, to: gap.from };
    yield { from: Math.max(from, gap.from), to: gap.to, gap };
    from = gap.to;
  }
  yield { from, to: tail };
}

type RingRange = Pick<CommittedState, 'head' | 'tail'>;

export type RecordVisitor = (memory: ByteView, header: RecordHeader, position: number) => void;

/** Visits every record, and throws at a corrupt header. The buffer passed to `visit` is reused. */
export function scanRing(
  path: string,
  log: NativeLog,
  range: RingRange,
  gaps: readonly Gap[] | undefined,
  visit: RecordVisitor,
): void {
  for (const { from, to, gap } of splitAtGaps(range, gaps)) {
    if (gap !== undefined) {
      forEachRestoredRecord(gap, visit);
      continue;
    }
    for (const { memory, bytes, position } of readChunks(log, from, to)) {
      if (memory === undefined) throw corruptRecordError(path, position);
      forEachRecord(memory, bytes, position, visit);
    }
  }
}

/**
 * Visits the metadata records, such as the promise, that replace a gap's lost records.
 *
 * They are reported as if written at the end of the gap. Recovery discards promises written before
 * a change of the store ID, and such a change may lie inside the gap.
 */
export function forEachRestoredRecord(
  { records, to }: Omit<Gap, 'from'>,
  visit: RecordVisitor,
): void {
  const bytes = Uint8Array.from(Buffer.from(records, 'base64'));
  forEachRecord(byteViewOf(bytes), bytes.length, 0, (memory, header) =>
    visit(memory, header, to - layout.lineBytes),
  );
}

/**
 * Visits the records in the first `bytes` of `memory`, which starts at `position` in the ring.
 * Skips padding and corrupt `outcomes` records.
 */
export function forEachRecord(
  memory: ByteView,
  bytes: number,
  position: number,
  visit: RecordVisitor,
): void {
  for (let offset = 0; offset < bytes;) {
    const header = readRecordHeader(memory, offset);
    if (header.kind !== layout.padKind && !isCorruptOutcomes(header))
      visit(memory, header, position + offset);
    offset += recordBytesOf(header.length);
  }
}

export const corruptRecordError = (path: string, position: number): CorruptionError =>
  new CorruptionError(path, position, 'corrupt record at this ring position');
