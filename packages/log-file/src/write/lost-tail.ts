/**
 * Repairs a log that has lost its newest records. The loss is revealed by the *end marker*, a
 * separate record of how much of the log was durable. The marker is left unchanged until the repair
 * is durable, so an interrupted repair runs again at the next start.
 */
import { CorruptionError, type Logger, type Random } from '@rsl/core';
import { byteViewOf, roundUp, statFileId } from '@rsl/storage';
import { listDirectory, segmentFile, type StoreIdentity, tempFile } from '../format/directory.ts';
import { mergeIntoWriteGroup, type StoredEndMarker } from '../format/end-marker.ts';
import { type FileSystem, runTask, zeroFillSteps } from '../format/file-system.ts';
import { headerWithFileId } from '../format/header-file-id.ts';
import { blockBytes, encodeWriteGroup, sealWriteGroup } from '../format/record.ts';
import type { SegmentHeader } from '../format/segment-header.ts';
import { checksumSeedOf, encodeSegmentHeader } from '../format/segment-header.ts';
import { readFirstBlock, readSegmentHeader } from '../format/segment-header.ts';
import { findSegmentMismatch } from '../read/recover.ts';
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import { isEmptySegment } from './create-store.ts';
import { syncMarkerReserveBytes } from './segment-space.ts';

export interface RepairContext {
  readonly directory: string;
  readonly identity: StoreIdentity;
  readonly marker: StoredEndMarker;
  readonly files: FileSystem;
  readonly writeBytesMax: number;
  readonly logger: Logger;
  readonly random: Random;
}

/**
 * Makes the newest segments (log files) readable after they were truncated or zeroed. Deletes
 * trailing segments that hold no data, and pads the last remaining segment with zeros to its full
 * size.
 */
export function restoreSegmentFiles({ directory, identity, files, logger }: RepairContext): void {
  for (const sequence of listDirectory(directory).segments.toReversed()) {
    const file = segmentFile(directory, sequence);
    const { block, size } = readFirstBlock(file);
    if (isBlankSegment(file, block)) {
      logger.warn({ file }, 'a log file has lost all of its contents');
      runTask(files, { kind: 'retire', file, spare: undefined });
      continue;
    }
    const header = readSegmentHeader(block);
    const isHeaderInvalid = typeof header === 'string';
    if (isHeaderInvalid || size >= header.size) return;
    if (findSegmentMismatch(header, sequence, header.size, identity) !== undefined) return;
    logger.warn({ file, bytes: size, expectedBytes: header.size }, 'a log file was cut short');
    const fd = files.open(file, 'existing');
    try {
      // Run the generator to its end, which zero-fills the missing part of the file.
      for (const _ of zeroFillSteps(files, fd, size, header.size));
    } finally {
      files.close(fd);
    }
    return;
  }
}

const isBlankSegment = (file: string, firstBlock: Uint8Array): boolean =>
  firstBlock.length < blockBytes ||
  (firstBlock.every((byte) => byte === 0) && isEmptySegment(file));

/**
 * Atomically adds a small segment that restores the log's metadata, such as the promise, from the
 * copy in the end marker.
 *
 * The repair must leave the log's *position* (its count of appends) equal to the marker's, because
 * peers detect lost appends by comparing positions. Suppose that the marker says 100, but a peer
 * saw the log reach 101. If the repair advanced the log to 101, the peer would not notice that an
 * append is missing.
 */
export function repairLostTail(context: RepairContext, catalog: SegmentCatalog): void {
  const { directory, identity, marker, files, logger } = context;
  if (marker.store !== identity.store && !identity.formerly.includes(marker.store)) {
    const problem = `the end marker belongs to store ${marker.store}, not ${identity.store}`;
    throw new CorruptionError(directory, 0, problem);
  }
  const fields = { directory, position: catalog.position, durablePosition: marker.position };
  logger.warn(fields, 'the log has lost its tail; check the disk');
  const { header, bytes } = encodeRepairSegment(context, catalog);
  const temp = tempFile(directory, 0);
  runTask(files, { kind: 'write', file: temp, bytes });
  const fd = files.open(temp, 'existing');
  try {
    // A log counts as copied if the file IDs (inode and birth time) in its headers do not match its
    // files. If this log is a copy, write the original's ID, so that it still counts as copied.
    const fileId = marker.copyStatus === 'copied' ? marker.fileId : statFileId(fd);
    files.write(fd, headerWithFileId(encodeSegmentHeader(header), fileId), 0);
  } finally {
    files.close(fd);
  }
  runTask(files, { kind: 'rename', from: temp, to: segmentFile(directory, header.sequence) });
}

/** Encodes the repair segment. The first block of `bytes` is left empty for the header. */
function encodeRepairSegment(
  { identity, marker, random, writeBytesMax }: RepairContext,
  catalog: SegmentCatalog,
): { readonly header: SegmentHeader; readonly bytes: Uint8Array } {
  const group = mergeIntoWriteGroup(catalog.recordsAfterLostTail(marker));
  const groupBytes = roundUp(group.bytes, blockBytes);
  const freeBytes = blockBytes + syncMarkerReserveBytes;
  const previous = catalog.segments.at(-1);
  const header: SegmentHeader = {
    sequence: (previous?.sequence ?? 0) + 1,
    store: identity.store,
    salt: random.nextInt(2 ** 32),
    writeBytesMax,
    size: blockBytes + groupBytes + freeBytes,
    // The write group below gets this number. It is marked `isCarryOver`, so it does not count as
    // an append, and the log stays at `marker.position`.
    firstWriteGroupNumber: marker.position + 1,
    previousEnd: previous?.end ?? 0,
    fileId: marker.fileId,
    followsLostTail: true,
  };
  const memory = byteViewOf(new Uint8Array(header.size));
  encodeWriteGroup(memory, blockBytes, group, {
    number: header.firstWriteGroupNumber,
    syncedSegment: header.sequence,
    syncedOffset: blockBytes,
    firstSlot: Math.max(catalog.firstSlot, marker.firstSlot),
    oldestNeededSegment: catalog.segments[0]?.sequence ?? header.sequence,
    isCarryOver: true,
    offset: blockBytes,
  });
  sealWriteGroup(memory, blockBytes, groupBytes, checksumSeedOf(header));
  return { header, bytes: memory.bytes };
}
