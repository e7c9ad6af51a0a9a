/** Making a store where none is: its name, its first segment, and then its identity (S8). */
import fs from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { CorruptionError } from '@rsl/core';
import type { PortContext, StoreId } from '@rsl/core/protocol';
import { generateStoreId, unknownOrigin } from '@rsl/storage';
import {
  type DirectoryListing,
  draftFile,
  encodeIdentity,
  identityFile,
  segmentFile,
  spareFile,
} from '../format/directory.ts';
import { type FileSystem, runTask, type FileTask, taskSteps } from '../format/file-system.ts';
import { blockBytes } from '../format/record.ts';
import { encodeSegmentHeader } from '../format/segment-header.ts';

export interface SegmentSizes {
  readonly segmentBytes: number;
  readonly writeBytesMax: number;
}

/**
 * The identity comes last: while it is missing nothing was ever stored, and once it is there a
 * segment that is missing was lost (S6).
 */
export async function createStore(
  directory: string,
  context: PortContext,
  sizes: SegmentSizes,
  files: FileSystem,
): Promise<StoreId> {
  const store = generateStoreId(context.random);
  const spare = spareFile(directory, 1);
  const { segmentBytes, writeBytesMax } = sizes;
  const [first, bytes] = [draftFile(directory, 1), segmentBytes];
  const prepare: FileTask = { kind: 'prepare', draft: first, file: spare, bytes };
  // A step for each turn: other groups on this thread would lose their leaders meanwhile.
  for (const _ of taskSteps(files, prepare)) await nextTurn();
  const header = encodeSegmentHeader({
    sequence: 1,
    store,
    salt: context.random.nextInt(2 ** 32),
    writeBytesMax,
    size: segmentBytes,
    firstGroupNumber: 1,
    previousEnd: 0,
    origin: unknownOrigin,
  });
  runTask(files, { kind: 'activate', spare, file: segmentFile(directory, 1), header });
  const draft = draftFile(directory, 0);
  runTask(files, { kind: 'write', file: draft, bytes: encodeIdentity(context, store, []) });
  runTask(files, { kind: 'rename', from: draft, to: identityFile(directory) });
  return store;
}

/** Only what a crash in the middle of `createStore` leaves is removed: an empty first segment. */
export function removeUnfinishedStore(
  directory: string,
  contents: DirectoryListing,
  files: FileSystem,
): void {
  for (const sequence of contents.segments) {
    const file = segmentFile(directory, sequence);
    if (sequence !== 1 || !isEmptySegment(file)) {
      throw new CorruptionError(
        `${directory}/identity`,
        0,
        'it is missing, but there are segments',
      );
    }
  }
  for (const file of contents.spares) files.remove(file);
  for (const sequence of contents.segments) files.remove(segmentFile(directory, sequence));
  files.syncDirectory(directory);
}

export function isEmptySegment(file: string): boolean {
  const fd = fs.openSync(file, 'r');
  try {
    const piece = Buffer.alloc(1024 * 1024);
    for (let at = blockBytes; ; ) {
      const length = fs.readSync(fd, piece, 0, piece.length, at);
      if (length === 0) return true;
      if (piece.subarray(0, length).some((byte) => byte !== 0)) return false;
      at += length;
    }
  } finally {
    fs.closeSync(fd);
  }
}
