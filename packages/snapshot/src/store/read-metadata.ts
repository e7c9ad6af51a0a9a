import type { SnapshotMeta } from '@rsl/core/protocol';
import { readBytesAt, type OpenFile } from './file-system.ts';
import {
  decodeFooter,
  decodeHeader,
  footerBytes,
  type SnapshotHeader,
  decodeHeaderLength,
  isNewerFormatVersion,
  toSnapshotMeta,
  ChunkOffsets,
  headerPrefixBytes,
} from './file-format.ts';

/** What a file says of itself, and where its bytes are. */
export interface SnapshotFileInfo {
  readonly header: SnapshotHeader;
  readonly meta: SnapshotMeta;
  readonly offsets: ChunkOffsets;
}

/** Why a file is not to be believed. */
export interface UnreadableSnapshot {
  readonly header: SnapshotHeader | undefined;
  readonly offset: number;
  readonly problem: string;
  /** Nothing is wrong with it: later software has written it. */
  readonly isNewerVersion?: boolean;
}

/** Header and end of a file that was committed; its chunks are not looked at. */
export async function readMetadata(file: OpenFile): Promise<SnapshotFileInfo | UnreadableSnapshot> {
  const bytes = await headerBytes(file);
  const header = decodeHeader(bytes);
  if (header === undefined) {
    const isNewerVersion = isNewerFormatVersion(bytes);
    const problem = isNewerVersion
      ? 'a later version has written this'
      : 'this is no header of a snapshot';
    return { header, offset: 0, problem, isNewerVersion };
  }
  const fileBytes = await file.length();
  const endAt = Math.max(bytes.length, fileBytes - footerBytes);
  const end = decodeFooter(bytes, await readBytesAt(file, endAt, footerBytes));
  if (end === undefined)
    return { header, offset: endAt, problem: 'this is no end that fits the header' };
  const offsets = new ChunkOffsets(bytes.length, header);
  if (offsets.footerOffset(end.bytes) + footerBytes !== fileBytes) {
    const problem = `${fileBytes} bytes are not what ${end.bytes} bytes of content take`;
    return { header, offset: endAt, problem };
  }
  return { header, meta: toSnapshotMeta(header.descriptor, end), offsets };
}

export const isReadable = (
  looked: SnapshotFileInfo | UnreadableSnapshot,
): looked is SnapshotFileInfo => 'meta' in looked;

/** Undefined if the file does not begin with a whole header. */
export async function readHeader(
  file: OpenFile,
): Promise<{ readonly bytes: Uint8Array; readonly header: SnapshotHeader } | undefined> {
  const bytes = await headerBytes(file);
  const header = decodeHeader(bytes);
  return header && { bytes, header };
}

/** None if it does not begin like one. */
async function headerBytes(file: OpenFile): Promise<Uint8Array> {
  const length = decodeHeaderLength(await readBytesAt(file, 0, headerPrefixBytes));
  return length === undefined ? new Uint8Array(0) : readBytesAt(file, 0, length);
}
