/** Opens or creates a log in non-volatile memory (NVM). An unreadable log is never replaced. */
import fs from 'node:fs';
import { dirname } from 'node:path';
import { CorruptionError, InvalidOptionError, RslError } from '@rsl/core';
import { copiedLogError, type OpenContext } from '@rsl/core/protocol';
import { syncDirectory, syncFile } from '@rsl/platform';
import { compareFileIds, type CopyStatus, warnMovedOptionIgnored } from '@rsl/storage';
import { checkAccess } from '@rsl/storage/data-files';
import { abandonedStoreError } from '@rsl/storage/inspect';
import { createLog } from './create.ts';
import { discardDamagedHead } from './damaged-head.ts';
import { fileIdOfPath, removeTempFiles } from './temp-file.ts';
import { noPersistentMemoryError, openOrThrow, toStorageError } from './errors.ts';
import type { NvmIdentity } from './identity.ts';
import { type MetadataArea, readMetadataArea, writeMetadataArea } from './metadata-area.ts';
import { layout } from './layout.ts';
import type { NativeLog } from './native-log.ts';
import { defaultOptions, type ResolvedOptions } from './options.ts';
import { readRing, type RingState } from './ring-state.ts';
import { readChunks } from './scan.ts';
import { checkShutdownCounts } from './unsafe-shutdown.ts';

export type NativeLogFactory = (path: string, assumePersistent: boolean) => NativeLog;

export interface OpenLogResult {
  readonly native: NativeLog;
  readonly state: RingState;
  readonly created: boolean;
  /** Whether the file is a copy, for example from a backup, rather than the original. */
  readonly copyStatus: CopyStatus;
}

export async function openLog(
  path: string,
  options: ResolvedOptions,
  context: OpenContext,
  openNative: NativeLogFactory,
): Promise<OpenLogResult> {
  const openFile = (file: string): NativeLog => {
    const native = openNative(file, options.assumePmem);
    // `flushInstruction` is set only if the file is on persistent memory.
    if (!options.requirePmem || native.flushInstruction !== '') return native;
    const reason = native.pmemUnavailableReason;
    native.close();
    throw noPersistentMemoryError(path, reason);
  };
  checkAccess(path, fs.constants.R_OK | fs.constants.W_OK);
  try {
    if (!fs.existsSync(path)) checkRingSize(options.bytes, context);
    const newLog = fs.existsSync(path)
      ? undefined
      : await createLog(path, options.bytes, context, openFile);
    const native = newLog ?? openFile(path);
    try {
      openOrThrow(path, native);
      const { state, copyStatus } = await recoverState(path, native, options, context);
      checkShutdownCounts({ path, native, state }, options.sysfs, context);
      // A commit makes only its own writes durable, and the process that copied or renamed the file
      // may not have synced it. The sync also lets the recorded counts survive an unsafe shutdown.
      await syncFile(path);
      await syncDirectory(dirname(fs.realpathSync(path)));
      return { native, created: newLog !== undefined, state, copyStatus };
    } catch (error) {
      native.close();
      throw error;
    }
  } catch (error) {
    throw toStorageError(path, error);
  }
}

async function recoverState(
  path: string,
  native: NativeLog,
  { bytes, moved }: ResolvedOptions,
  context: OpenContext,
): Promise<{ readonly state: RingState; readonly copyStatus: CopyStatus }> {
  const { identity } = readMetadataArea(native, path);
  checkIdentity(path, identity, context);
  const fileId = fileIdOfPath(path);
  const copyStatus = compareFileIds(identity.origin, fileId);
  if (copyStatus === 'copied' && context.refusesCopies === true && !moved)
    throw copiedLogError(path);
  removeTempFiles(path);
  checkRingSize(native.readState().ringBytes, context);
  const { ringBytes } = native.readState();
  if (bytes !== ringBytes && bytes !== defaultOptions.bytes) {
    context.logger.warn(
      { event: 'ignored-option', option: 'bytes', path, given: bytes, actual: ringBytes },
      'ignoring the given size, because an existing log keeps its size; see growNvmLog',
    );
  }
  const state = await readOrRepairRing(path, native, context);
  if (copyStatus === 'original' && moved) warnMovedOptionIgnored(context.logger, path);
  const wasOnlyMoved = copyStatus !== 'original' && moved;
  if (!wasOnlyMoved) return { state, copyStatus };
  // The `moved` option declares that the file is not a copy, so record this file as the original.
  state.identity = { ...state.identity, origin: fileId };
  const { records } = readMetadataArea(native, path); // A repair may have replaced them.
  writeMetadataArea(native, path, { records, identity: state.identity }, state);
  return { state, copyStatus: 'original' };
}

/**
 * Reads the log's ring buffer, repairing it if necessary. Throws and changes nothing if the ring is
 * corrupt and cannot be repaired safely.
 */
async function readOrRepairRing(
  path: string,
  native: NativeLog,
  context: OpenContext,
): Promise<RingState> {
  const area = readMetadataArea(native, path);
  try {
    return readRing(path, native, area);
  } catch (error) {
    if (!(error instanceof CorruptionError)) throw error;
    const isRepaired =
      repairLostTail(path, native, area, error.offset, context) ||
      (await discardDamagedHead(path, native, area, context));
    if (!isRepaired) throw error;
    return readRing(path, native, readMetadataArea(native, path));
  }
}

/**
 * Repairs a ring that is unreadable from position `from` to its tail, and returns whether it did.
 * The range is recorded as a gap, which later scans skip.
 *
 * The repair needs the *end marker*: a copy of the promise and other metadata, written when the log
 * is idle or closes. If records were appended after the marker was written, no repair is possible.
 */
function repairLostTail(
  path: string,
  native: NativeLog,
  area: MetadataArea,
  from: number,
  { logger }: OpenContext,
): boolean {
  const committed = native.readState();
  const { end: endMarker, gaps = [] } = area.identity;
  if (endMarker?.position !== committed.tail) return false;
  const gap = { from, to: endMarker.position, records: endMarker.records };
  const nextPossibleRecord = gap.from + layout.lineBytes; // Records are aligned to cache lines.
  // A later valid record shows that this is corruption within the log, and not a lost tail.
  for (const { memory: validRecords } of readChunks(native, nextPossibleRecord, gap.to))
    if (validRecords !== undefined) return false;
  const fields = { path, position: gap.from, durablePosition: gap.to };
  logger.warn(fields, 'the log has lost its tail; check the device');
  const earlierGaps = gaps.filter(({ to }) => to <= gap.from);
  const lostVoteBounds = endMarker.votes;
  const identity = { ...area.identity, gaps: [...earlierGaps, gap], lostTail: lostVoteBounds };
  writeMetadataArea(native, path, { ...area, identity }, committed);
  return true;
}

function checkRingSize(ringBytes: number, { limits }: OpenContext): void {
  // A leader rejects commands while less than `logReserveBytes` of its log is free. If the log's
  // ring buffer were barely larger than that reserve, the leader would reject almost every command.
  const bytesMin = 2 * limits.logReserveBytes;
  if (ringBytes >= bytesMin) return;
  const expected = `at least ${bytesMin} (twice logReserveBytes) for a leader to accept commands`;
  throw new InvalidOptionError('bytes', `expected ${expected}, got ${ringBytes}`);
}

export function checkIdentity(
  path: string,
  identity: NvmIdentity,
  { group, self }: Pick<OpenContext, 'group' | 'self'>,
): void {
  // `successor` is set if disaster recovery has replaced this log's group with a new group.
  if (identity.successor !== undefined) throw abandonedStoreError(path, identity.successor);
  const mismatchError = (field: string, actual: unknown, expected: unknown) =>
    new RslError(
      'RSL_WRONG_STORE',
      `${path} belongs to ${field} ${JSON.stringify(actual)}, not ${JSON.stringify(expected)}; ` +
        'give each replica its own file',
    );
  if (identity.group !== group) throw mismatchError('group', identity.group, group);
  if (identity.replica !== self) throw mismatchError('replica', identity.replica, self);
}
