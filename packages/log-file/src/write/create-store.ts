/** Creates a log store in an empty directory, and cleans up after an interrupted creation. */
import fs from 'node:fs';
import { CorruptionError, type StoreId } from '@rsl/core';
import { type OpenContext, realTimers } from '@rsl/core/protocol';
import { ignoreUnsyncable } from '@rsl/platform';
import { ancestorsOf, generateStoreId, unknownFileId } from '@rsl/storage';
import {
  type DirectoryListing,
  createIdentity,
  tempFile,
  encodeIdentity,
  identityFile,
  replaceFile,
  segmentFile,
  spareFile,
} from '../format/directory.ts';
import { newestEndMarker, readEndMarkers } from '../format/end-marker.ts';
import { type FileSystem, runTask, type FileTask, taskSteps } from '../format/file-system.ts';
import { blockBytes } from '../format/record.ts';
import { encodeSegmentHeader } from '../format/segment-header.ts';
import { createEndMarkers } from './end-marker-writer.ts';

export interface SegmentSizes {
  readonly segmentBytes: number;
  readonly writeBytesMax: number;
}

/**
 * Creates the first segment (log file), then the identity file, and returns the log's random ID.
 * A log without an identity file was therefore never completed, and holds no data. Conversely, if
 * the identity file exists, a missing segment means that data was lost.
 */
export async function createStore(
  directory: string,
  context: OpenContext,
  sizes: SegmentSizes,
  files: FileSystem,
): Promise<StoreId> {
  for (const ancestor of ancestorsOf(directory)) {
    try {
      files.syncDirectory(ancestor);
    } catch (error) {
      ignoreUnsyncable(error);
    }
  }
  const store = generateStoreId(context.random);
  const preallocatedFile = spareFile(directory, 1);
  const { segmentBytes, writeBytesMax } = sizes;
  const temp = tempFile(directory, 1);
  const preallocate: FileTask = {
    kind: 'preallocate',
    temp,
    file: preallocatedFile,
    bytes: segmentBytes,
  };
  // Yield between steps, so that other replicas on this thread can keep sending heartbeats.
  for (const _ of taskSteps(files, preallocate)) await realTimers.yieldToEvents();
  const header = encodeSegmentHeader({
    sequence: 1,
    store,
    salt: context.random.nextInt(2 ** 32),
    writeBytesMax,
    size: segmentBytes,
    firstWriteGroupNumber: 1,
    previousEnd: 0,
    fileId: unknownFileId,
  });
  createEndMarkers(directory, store, files);
  // Write the header into the preallocated file, and rename that file to become segment 1.
  const file = segmentFile(directory, 1);
  runTask(files, { kind: 'activate', spare: preallocatedFile, file, header });
  replaceFile(files, identityFile(directory), encodeIdentity(createIdentity(context, store)));
  return store;
}

/** Deletes the files left by a crash in `createStore`. Throws if any segment may hold data. */
export function removeUnfinishedStore(
  directory: string,
  listing: DirectoryListing,
  files: FileSystem,
): void {
  for (const sequence of listing.segments) {
    if (sequence === 1 && isEmptySegment(segmentFile(directory, sequence))) continue;
    throw new CorruptionError(identityFile(directory), 0, 'the identity file is missing');
  }
  // An end marker records how far the log is durable. If that is past 0, the log held data.
  if ((newestEndMarker(readEndMarkers(directory))?.position ?? 0) > 0)
    throw new CorruptionError(identityFile(directory), 0, 'the identity file is missing');
  for (const file of listing.spares) files.remove(file);
  for (const sequence of listing.segments) files.remove(segmentFile(directory, sequence));
  files.syncDirectory(directory);
}

/** True if the file has only zeros after its first block, which holds the header. */
export function isEmptySegment(file: string): boolean {
  const fd = fs.openSync(file, 'r');
  try {
    const chunk = Buffer.alloc(1024 * 1024);
    for (let offset = blockBytes; ;) {
      const length = fs.readSync(fd, chunk, 0, chunk.length, offset);
      if (length === 0) return true;
      if (chunk.subarray(0, length).some((byte) => byte !== 0)) return false;
      offset += length;
    }
  } finally {
    fs.closeSync(fd);
  }
}
