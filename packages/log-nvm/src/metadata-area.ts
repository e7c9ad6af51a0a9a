/**
 * The metadata area of a persistent-memory log holds the log's identity and the records that must
 * survive truncation, such as the promise and the configuration. The native addon calls it the
 * "retained area".
 */
import { CorruptionError } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import { byteViewOf } from '@rsl/storage';
import { openFailedError } from './errors.ts';
import { decodeIdentity, encodeIdentity, type NvmIdentity } from './identity.ts';
import type { CommittedState, NativeLog } from './native-log.ts';
import {
  identityKind,
  packRecords,
  readHeaderWithin,
  readMetadataRecords,
  recordBytesOf,
  storedValueOf,
  writePackedRecords,
  writeKindAndValue,
} from './record.ts';

/** The area's capacity. Typical contents take a few KiB, and the largest valid membership fits. */
export const metadataBytesMax = 1024 * 1024;

export function encodeMetadataArea(
  identity: NvmIdentity,
  records: readonly LogRecord[],
): Uint8Array {
  const identityBytes = encodeIdentity(identity);
  const packed = packRecords(records);
  const memory = byteViewOf(new Uint8Array(recordBytesOf(identityBytes.length) + packed.bytes));
  const recordsOffset = writeKindAndValue(memory, 0, identityKind, identityBytes);
  writePackedRecords(memory, recordsOffset, packed);
  // If the area is too large, omit the optional `identity.end`. This is safe: if the log later
  // loses its last records, it refuses to open instead of being repaired.
  if (memory.bytes.length > metadataBytesMax && identity.end !== undefined)
    return encodeMetadataArea({ ...identity, end: undefined }, records);
  return memory.bytes;
}

export interface MetadataArea {
  readonly identity: NvmIdentity;
  readonly records: readonly LogRecord[];
}

/** Durably replaces the metadata area, without appending records to the log itself. */
export function writeMetadataArea(
  log: NativeLog,
  path: string,
  { identity, records }: MetadataArea,
  { head, firstSlot }: Pick<CommittedState, 'head' | 'firstSlot'>,
): void {
  const raised = identity.shutdownCounts === undefined ? 'ok' : log.raiseVersion();
  if (raised !== 'ok') throw openFailedError(path, raised);
  const area = encodeMetadataArea(identity, records);
  const noRecords = new Uint8Array(0);
  const status = log.commit(noRecords, noRecords.length, head, firstSlot, area, area.length);
  if (status !== 'ok') throw openFailedError(path, status ?? 'failed');
}

export function readMetadataArea(log: NativeLog, path: string): MetadataArea {
  const bytes = log.readRetainedArea();
  const area = bytes && decodeMetadataArea(bytes);
  if (area === undefined)
    throw new CorruptionError(path, 0, 'the metadata area is corrupt or unreadable');
  return area;
}

/**
 * Decodes the area, or returns undefined if it is malformed. The addon has already verified the
 * checksum.
 */
export function decodeMetadataArea(bytes: Uint8Array): MetadataArea | undefined {
  const memory = byteViewOf(bytes);
  const identityHeader = readHeaderWithin(memory, 0);
  if (identityHeader?.kind !== identityKind) return undefined;
  const identity = decodeIdentity(storedValueOf(memory, identityHeader));
  const records = readMetadataRecords(memory, recordBytesOf(identityHeader.length));
  return identity && records && { identity, records };
}
