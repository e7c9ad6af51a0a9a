/** Reads and validates the header and footer of a snapshot file. */
import type { SnapshotMeta } from '@rsl/core/protocol';
import { readBytesAt, type OpenFile } from './file-system.ts';
import {
  decodeFooter,
  decodeHeader,
  footerBytes,
  type SnapshotHeader,
  decodeHeaderLength,
  toSnapshotMeta,
  ChunkOffsets,
  headerPrefixBytes,
} from './file-format.ts';

export interface SnapshotFileInfo {
  readonly header: SnapshotHeader;
  readonly meta: SnapshotMeta;
  readonly offsets: ChunkOffsets;
}

export interface UnreadableSnapshot {
  readonly header: SnapshotHeader | undefined;
  readonly offset: number;
  readonly problem: string;
}

/**
 * Reads the header and footer, and checks the file size. Does not read or verify the chunks. Rejects
 * with RSL_INCOMPATIBLE if the file has a newer format.
 */
export async function readMetadata(
  file: OpenFile,
  filePath: string,
): Promise<SnapshotFileInfo | UnreadableSnapshot> {
  const rawHeader = await readHeaderBytes(file);
  const header = decodeHeader(rawHeader, filePath);
  if (header === undefined) return { header, offset: 0, problem: 'invalid snapshot header' };
  const fileBytes = await file.length();
  const offset = Math.max(rawHeader.length, fileBytes - footerBytes);
  const footer = decodeFooter(rawHeader, await readBytesAt(file, offset, footerBytes));
  if (footer === undefined) return { header, offset, problem: 'invalid snapshot footer' };
  const offsets = new ChunkOffsets(rawHeader.length, header);
  if (offsets.footerOffset(footer.bytes) + footerBytes !== fileBytes) {
    const problem = `file size ${fileBytes} does not match content size ${footer.bytes}`;
    return { header, offset, problem };
  }
  return { header, meta: toSnapshotMeta(header.descriptor, footer), offsets };
}

export const isReadable = (info: SnapshotFileInfo | UnreadableSnapshot): info is SnapshotFileInfo =>
  'meta' in info;

/** Reads and decodes the header. Returns undefined if the header is invalid. */
export async function readHeader(
  file: OpenFile,
  filePath: string,
): Promise<{ readonly bytes: Uint8Array; readonly header: SnapshotHeader } | undefined> {
  const bytes = await readHeaderBytes(file);
  const header = decodeHeader(bytes, filePath);
  return header && { bytes, header };
}

/** Reads the raw header. Returns an empty array if the header's length prefix is invalid. */
async function readHeaderBytes(file: OpenFile): Promise<Uint8Array> {
  const length = decodeHeaderLength(await readBytesAt(file, 0, headerPrefixBytes));
  if (length === undefined || length > (await file.length())) return new Uint8Array(0);
  return readBytesAt(file, 0, length);
}
