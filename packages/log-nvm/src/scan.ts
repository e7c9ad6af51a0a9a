/** Goes through the records of the ring, without ever having more of them than one piece. */
import { CorruptionError } from '@rsl/core';
import { type ByteView, byteViewOf } from '@rsl/storage';
import { layout } from './layout.ts';
import type { NativeLog } from './native-log.ts';
import { recordBytesOf, type RecordHeader, readRecordHeader } from './record.ts';

const pieceBytes = 1024 * 1024;

/** Whole records; or, without a memory, bytes in which none verifies. */
export interface RingChunk {
  readonly memory: ByteView | undefined;
  readonly bytes: number;
  readonly position: number;
}

/** The memory is used again for the next one. */
export function* readChunks(log: NativeLog, from: number, to: number): Generator<RingChunk> {
  let memory = byteViewOf(new Uint8Array(pieceBytes));
  for (let position = from; position < to; ) {
    const bytes = log.scan(position, to, memory.bytes);
    if (bytes < 0) {
      memory = byteViewOf(new Uint8Array(-bytes));
      continue;
    }
    const piece =
      bytes > 0
        ? { memory, bytes, position }
        : { memory: undefined, bytes: layout.lineBytes, position };
    yield piece;
    position += piece.bytes;
  }
}

export type RecordVisitor = (memory: ByteView, stored: RecordHeader, position: number) => void;

/** All of them, or an error. The memory that `visit` is given is used again. */
export function scanRing(
  path: string,
  log: NativeLog,
  from: number,
  to: number,
  visit: RecordVisitor,
): void {
  for (const { memory, bytes, position } of readChunks(log, from, to)) {
    if (memory === undefined) throw corruptRecordError(path, position);
    forEachRecord(memory, bytes, position, visit);
  }
}

/** Of records that begin at `position` and are in front in the memory. */
export function forEachRecord(
  memory: ByteView,
  bytes: number,
  position: number,
  visit: RecordVisitor,
): void {
  for (let at = 0; at < bytes; ) {
    const stored = readRecordHeader(memory, at);
    if (stored.kind !== layout.padKind) visit(memory, stored, position + at);
    at += recordBytesOf(stored.length);
  }
}

/** What was stored behind it cannot be told any more. */
export const corruptRecordError = (path: string, position: number): CorruptionError =>
  new CorruptionError(path, position, 'the record at this position of the ring is damaged');
