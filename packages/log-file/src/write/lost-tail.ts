/**
 * Repairs a log that has lost its newest records. The loss is revealed by the *end marker*, a
 * separate record of how much of the log was durable. The marker is left unchanged until the repair
 * is durable, so an interrupted repair runs again at the next start.
 */
import { CorruptionError, type Logger } from '@rsl/core';
import type { Random } from '@rsl/core/protocol';
import { byteViewOf, roundUp, statFileId } from '@rsl/storage';
import { listDirectory, segmentFile, type StoreIdentity, tempFile } from '../format/directory.ts';
import { buildOwnersWriteGroup, type StoredEndMarker } from '../format/end-marker.ts';
import { type FileSystem, runTask, zeroFillSteps } from '../format/file-system.ts';
import { headerWithFileId } from '../format/header-file-id.ts';
import { blockBytes, encodeWriteGroup, sealWriteGroup } from '../format/record.ts';
import type { SegmentHeader } from '../format/segment-header.ts';
import { checksumSeedOf, encodeSegmentHeader } from '../format/segment-header.ts';
import { readSegmentHeader } from '../format/segment-header.ts';
import { findSegmentMismatch, readFirstBlock } from '../read/recover.ts';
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
    if (typeof header === 'string' || size >= header.size) return;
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
 * Atomically adds a small segment that holds the records saved in the end marker.
 *
 * A log's *position* counts its atomic appends (write groups), and peers detect lost appends by
 * comparing positions. The repair therefore leaves the log at exactly the marker's position. A
 * higher one could hide the loss of appends made after the marker was written.
 */
export function repairLostTail(context: RepairContext, state: SegmentCatalog): void {
  const { directory, identity, marker, files, logger } = context;
  if (marker.store !== identity.store && !identity.formerly.includes(marker.store)) {
    const problem = `the end marker belongs to store ${marker.store}, not ${identity.store}`;
    throw new CorruptionError(directory, 0, problem);
  }
  const fields = { directory, position: state.position, durablePosition: marker.position };
  logger.warn(fields, 'the log has lost its tail; check the disk');
  const { header, bytes } = encodeRepairSegment(context, state);
  const temp = tempFile(directory, 0);
  runTask(files, { kind: 'write', file: temp, bytes });
  const fd = files.open(temp, 'existing');
  try {
    // A segment's header holds a file ID (inode and birth time). A mismatch with the actual file
    // reveals a copied log. If this log is a copy (status 'files'), preserve the mismatch, because
    // this segment may be the only one left.
    const fileId = marker.copied === 'files' ? marker.fileId : statFileId(fd);
    files.write(fd, headerWithFileId(encodeSegmentHeader(header), fileId), 0);
  } finally {
    files.close(fd);
  }
  runTask(files, { kind: 'rename', from: temp, to: segmentFile(directory, header.sequence) });
}

/** Encodes the repair segment. The first block of `bytes` is left empty for the header. */
function encodeRepairSegment(
  { identity, marker, random, writeBytesMax }: RepairContext,
  state: SegmentCatalog,
): { readonly header: SegmentHeader; readonly bytes: Uint8Array } {
  const group = buildOwnersWriteGroup(state.recordsAfterLostTail(marker));
  const groupBytes = roundUp(group.bytes, blockBytes);
  const previous = state.segments.at(-1);
  const header: SegmentHeader = {
    sequence: (previous?.sequence ?? 0) + 1,
    store: identity.store,
    salt: random.nextInt(2 ** 32),
    writeBytesMax,
    size: 2 * blockBytes + groupBytes + syncMarkerReserveBytes,
    // This leaves the log at `marker.position`. The segment's only write group is a carry-over
    // (repeated metadata), which does not advance the position.
    firstGroupNumber: marker.position + 1,
    previousEnd: previous?.end ?? 0,
    fileId: marker.fileId,
    followsLostTail: true,
  };
  const memory = byteViewOf(new Uint8Array(header.size));
  encodeWriteGroup(memory, blockBytes, group, {
    number: header.firstGroupNumber,
    syncedSegment: header.sequence,
    syncedOffset: blockBytes,
    firstSlot: Math.max(state.firstSlot, marker.firstSlot),
    oldestNeededSegment: state.segments[0]?.sequence ?? header.sequence,
    isCarryOver: true,
    offset: blockBytes,
  });
  sealWriteGroup(memory, blockBytes, groupBytes, checksumSeedOf(header));
  return { header, bytes: memory.bytes };
}
