import type { SnapshotMeta } from '@rsl/core/protocol';
import { bytesAt, type OpenFile } from './files.ts';
import {
  decodeEnd,
  decodeHeader,
  endBytes,
  type Header,
  headerLength,
  isOfLaterVersion,
  metaOf,
  Places,
  prefixBytes,
} from './snapshot-file.ts';

/** What a file says of itself, and where its bytes are. */
export interface Found {
  readonly header: Header;
  readonly meta: SnapshotMeta;
  readonly places: Places;
}

/** Why a file is not to be believed. */
export interface Unbelievable {
  readonly header: Header | undefined;
  readonly offset: number;
  readonly problem: string;
  /** Nothing is wrong with it: later software has written it. */
  readonly isLater?: boolean;
}

/** Header and end of a file that was committed; its chunks are not looked at. */
export async function look(file: OpenFile): Promise<Found | Unbelievable> {
  const bytes = await headerBytes(file);
  const header = decodeHeader(bytes);
  if (header === undefined) {
    const isLater = isOfLaterVersion(bytes);
    const problem = isLater
      ? 'a later version has written this'
      : 'this is no header of a snapshot';
    return { header, offset: 0, problem, isLater };
  }
  const fileBytes = await file.length();
  const endAt = Math.max(bytes.length, fileBytes - endBytes);
  const end = decodeEnd(bytes, await bytesAt(file, endAt, endBytes));
  if (end === undefined)
    return { header, offset: endAt, problem: 'this is no end that fits the header' };
  const places = new Places(bytes.length, header);
  if (places.endOf(end.bytes) + endBytes !== fileBytes) {
    const problem = `${fileBytes} bytes are not what ${end.bytes} bytes of content take`;
    return { header, offset: endAt, problem };
  }
  return { header, meta: metaOf(header.about, end), places };
}

export const isFound = (looked: Found | Unbelievable): looked is Found => 'meta' in looked;

/** Undefined if the file does not begin with a whole header. */
export async function lookAtHeader(
  file: OpenFile,
): Promise<{ readonly bytes: Uint8Array; readonly header: Header } | undefined> {
  const bytes = await headerBytes(file);
  const header = decodeHeader(bytes);
  return header && { bytes, header };
}

/** None if it does not begin like one. */
async function headerBytes(file: OpenFile): Promise<Uint8Array> {
  const length = headerLength(await bytesAt(file, 0, prefixBytes));
  return length === undefined ? new Uint8Array(0) : bytesAt(file, 0, length);
}
