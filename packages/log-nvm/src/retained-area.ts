/**
 * What the log keeps of everything in front of its first record: who it is, and the newest of each
 * kind.
 */
import type { LogRecord } from '@rsl/core/protocol';
import { byteViewOf } from '@rsl/storage';
import { decodeIdentity, encodeIdentity, type NvmIdentity } from './identity.ts';
import {
  identityKind,
  packRecords,
  readRecord,
  recordBytesOf,
  readRecordHeader,
  valueAt,
  writePacked,
  writeValue,
} from './record.ts';

/** Memberships, standings and the like take a few KiB; no membership that is allowed takes this. */
export const retainedBytesMax = 1024 * 1024;

export function encodeRetainedArea(
  identity: NvmIdentity,
  records: readonly LogRecord[],
): Uint8Array {
  const name = encodeIdentity(identity);
  const packed = packRecords(records);
  const memory = byteViewOf(new Uint8Array(recordBytesOf(name.length) + packed.bytes));
  writePacked(memory, writeValue(memory, 0, identityKind, name), packed);
  return memory.bytes;
}

export interface RetainedArea {
  readonly identity: NvmIdentity;
  readonly records: readonly LogRecord[];
}

/** The addon has checked the bytes. Undefined if this package has not written them. */
export function decodeRetainedArea(bytes: Uint8Array): RetainedArea | undefined {
  const memory = byteViewOf(bytes);
  if (bytes.length === 0) return undefined;
  const first = readRecordHeader(memory, 0);
  if (first.kind !== identityKind) return undefined;
  const identity = decodeIdentity(valueAt(memory, first));
  const records: LogRecord[] = [];
  for (let at = recordBytesOf(first.length); at < bytes.length; ) {
    const stored = readRecordHeader(memory, at);
    const record = readRecord(memory, stored);
    if (record === undefined) return undefined;
    records.push(record);
    at += recordBytesOf(stored.length);
  }
  return { identity, records };
}
