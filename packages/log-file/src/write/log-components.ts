/** Opens and closes the components of a log, whether it serves one group or several. */
import fs from 'node:fs';
import { CorruptionError, RslError, type StoreId } from '@rsl/core';
import type { OpenContext } from '@rsl/core/protocol';
import { createStore, removeUnfinishedStore } from './create-store.ts';
import { checkLogFormat } from '../format/check-format.ts';
import { checkLogFiles, checkNotCopied } from '../format/check-owner.ts';
import {
  listDirectory,
  prepareDirectory,
  readIdentity,
  type StoreIdentity,
  toStorageError,
} from '../format/directory.ts';
import { endMarkerFiles, newestEndMarker, noEndMarkerProblem } from '../format/end-marker.ts';
import { readEndMarkers, type StoredEndMarker } from '../format/end-marker.ts';
import { discardDamagedHead, isDamageError } from './damaged-head.ts';
import { replaceDamagedWriteGroup } from './damaged-write-group.ts';
import { EndMarkerWriter } from './end-marker-writer.ts';
import { repairLostTail, restoreSegmentFiles } from './lost-tail.ts';
import { fileMissingError } from './errors.ts';
import { createFileSystem, type FileSystem } from '../format/file-system.ts';
import { Appender } from './appender.ts';
import { type DirectoryLock, lockDirectory } from '@rsl/storage/directory-lock';
import { type CopyStatus, warnMovedOptionIgnored } from '@rsl/storage';
import { canFlush, freeBytesOf } from '@rsl/platform';
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import { ShortageWaiter } from './shortage-waiter.ts';
import { segmentBytesFor } from '../format/segment-size.ts';
import { DiskMonitor } from './disk-monitor.ts';
import type { ResolvedOptions } from '../options.ts';
import {
  type SegmentRecoveryResult,
  updateFileIdsInHeaders,
  recoverSegments,
} from '../read/recover.ts';
import { isValidSpareSize, SegmentPool, type Spare } from './segment-pool.ts';
import { prepareUnsyncedFlag, syncAndClearUnsyncedFlag } from './unsynced-flag.ts';
import { InlineWriter, ThreadWriter, type IoProgress, type Writer } from './writer.ts';

export interface TestOverrides {
  /** Replaces the file system. No other thread can use it, so the calling thread then writes. */
  readonly files?: FileSystem | undefined;
  /** Defaults to the writer that the `sync` option selects. */
  readonly writer?: Writer | undefined;
}

interface LockedDirectory extends TestOverrides {
  readonly directory: string;
  readonly options: ResolvedOptions;
  readonly files: FileSystem;
  readonly lock: DirectoryLock;
  readonly usesThread: boolean;
}

export interface LogSetup<S extends SegmentCatalog> extends LockedDirectory {
  readonly context: OpenContext;
  /** Creates the empty in-memory state, which recovery fills. `store` is the log's random ID. */
  createState(this: void, store: StoreId): S;
  /** Called after all segments (log files) are read, and before the first append. */
  afterRecovery?(this: void, state: S): Promise<void>;
  /** Called after each durable write, each switch to a new segment, and each reclaimed segment. */
  onChanged?(this: void): void;
}

export interface LogComponents<S extends SegmentCatalog> extends LogSetup<S> {
  /** True if the log did not exist and has just been created. */
  readonly created: boolean;
  /** Whether the log's files appear to be a copy. */
  readonly copyStatus: CopyStatus;
  /** The device ID of the file system that holds the log. */
  readonly volume: string;
  readonly state: S;
  readonly pool: SegmentPool;
  readonly diskMonitor: DiskMonitor;
  readonly writer: Writer;
  /**
   * Retries operations that lacked a file descriptor or disk space. When closing the log, stop the
   * retries before waiting for pending writes, or the writes could be retried forever.
   */
  readonly shortageWaiter: ShortageWaiter;
  readonly appender: Appender;
  readonly endMarker: EndMarkerWriter;
}

/** Creates and locks the directory, then calls `open`. Releases the lock if `open` fails. */
export async function lockAndOpen<T>(
  directory: string,
  options: ResolvedOptions,
  overrides: TestOverrides,
  open: (locked: LockedDirectory) => Promise<T>,
): Promise<T> {
  const files = overrides.files ?? createFileSystem(options.sync === 'none' ? 'none' : 'durable');
  if (options.sync !== 'none' && !canFlush()) {
    const problem = 'Bun cannot flush the drive on macOS, so writes would not be durable';
    const advice = "run the replica on Node or, for development, give its log `sync: 'none'`";
    throw new RslError('RSL_STORAGE_UNUSABLE', `${directory}: ${problem}; ${advice}`);
  }
  checkLogFormat(directory);
  try {
    checkLogFiles(directory);
  } catch (error) {
    throw toStorageError(directory, error);
  }
  prepareDirectory(directory, files);
  const lock = await lockDirectory(directory).catch((error: unknown) => {
    throw toStorageError(directory, error);
  });
  const usesThread = options.sync === 'thread' && overrides.files === undefined;
  try {
    return await open({ directory, options, files, lock, usesThread, writer: overrides.writer });
  } catch (error) {
    await lock.release();
    throw toStorageError(directory, error);
  }
}

export async function openLogComponents<S extends SegmentCatalog>(
  setup: LogSetup<S>,
): Promise<LogComponents<S>> {
  const { directory, options, context, files } = setup;
  const listing = listDirectory(directory);
  const created = !listing.hasIdentity;
  // Verify the identity file before changing the log, which might belong to another replica.
  const existingIdentity = created ? undefined : readIdentity(directory, context);
  if (existingIdentity === undefined) removeUnfinishedStore(directory, listing, files);
  else if (context.refusesCopies === true && !options.moved)
    checkNotCopied(directory, existingIdentity);
  for (const file of listing.tempFiles) files.remove(file);
  // Throws if an earlier run with `sync: 'none'` may have lost writes.
  await prepareUnsyncedFlag(directory, options);
  if (created) {
    const freeBytes = freeBytesOf(fs.statfsSync(directory));
    const segmentBytes = segmentBytesFor(freeBytes, options.segmentBytes);
    await createStore(directory, context, { ...options, segmentBytes }, files);
  }
  const identity = existingIdentity ?? readIdentity(directory, context);
  const markers = readEndMarkers(directory);
  const { state, recovered } = await recoverState(setup, identity, newestEndMarker(markers));
  const spares = recoverSpares(setup);
  await setup.afterRecovery?.(state);
  if (options.moved && recovered.copiedSegments.size === 0)
    warnMovedOptionIgnored(context.logger, directory);
  const copyStatus = resolveCopyStatus(recovered, options, files);
  const writer = setup.writer ?? createWriter(setup);
  try {
    const components = createComponents({ ...setup, writer }, state, recovered, spares, markers);
    return { ...components, created, copyStatus };
  } catch (error) {
    await writer.close();
    throw error;
  }
}

/**
 * Closes the components. The caller must first wait for all pending appends, and must release the
 * directory lock afterwards.
 */
export async function closeLogComponents<S extends SegmentCatalog>(
  components: LogComponents<S>,
): Promise<void> {
  const { directory, diskMonitor, options, appender, writer } = components;
  const hasFailed = appender.failure !== undefined;
  diskMonitor.close();
  // A read in progress has a segment open.
  await components.shortageWaiter.drain();
  await components.endMarker.close({ shouldFlush: !hasFailed });
  await writer.close();
  appender.close();
  if (options.sync === 'none' && !hasFailed) await syncAndClearUnsyncedFlag(directory);
}

/** Omits the final sync of `sync: 'none'`, which can take any time on a working disk. */
export function ioProgressOf<S extends SegmentCatalog>({
  endMarker,
  writer,
}: LogComponents<S>): IoProgress {
  const { isPending, steps } = writer.progress();
  return { steps, isPending: isPending || endMarker.isWriting };
}

/**
 * Rebuilds the in-memory state from the segments. `marker` records how far the log was durable. If
 * the segments end before that point, or have repairable damage, repairs the log and reads it
 * again.
 */
async function recoverState<S extends SegmentCatalog>(
  { directory, options, files, context, createState }: LogSetup<S>,
  identity: StoreIdentity,
  marker: StoredEndMarker | undefined,
): Promise<{ readonly state: S; readonly recovered: SegmentRecoveryResult }> {
  if (marker === undefined)
    throw new CorruptionError(endMarkerFiles(directory)[0] as string, 0, noEndMarkerProblem);
  const read = async () => {
    const state = createState(identity.store);
    const { segments } = listDirectory(directory);
    const recovered = await recoverSegments(directory, segments, identity, files, state, marker);
    return { state, recovered };
  };
  const { logger, random } = context;
  const { writeBytesMax } = options;
  const repair = { directory, identity, marker, files, writeBytesMax, logger, random };
  restoreSegmentFiles(repair);
  const result = await read().catch(async (error: unknown) => {
    if (!isDamageError(error)) throw error;
    // Discard the start of the log, including the damage, if that is safe. Otherwise, try to
    // replace only the damaged write.
    const isRepaired =
      (await discardDamagedHead(repair, context, error)) ||
      (error instanceof CorruptionError && (await replaceDamagedWriteGroup(repair)));
    if (!isRepaired) throw error;
    return read();
  });
  if (!result.recovered.isTailLost) return result;
  repairLostTail(repair, result.state);
  return read();
}

function recoverSpares({ directory, options, files }: LockedDirectory): readonly Spare[] {
  const { spares } = listDirectory(directory);
  // Sync the directory, in case the previous process crashed before it synced a rename.
  files.syncDirectory(directory);
  // Spares are preallocated files for future segments. Delete any whose size is not valid for the
  // current `segmentBytes`.
  const usable: Spare[] = [];
  for (const file of spares) {
    const bytes = fs.statSync(file).size;
    if (isValidSpareSize(bytes, options.segmentBytes)) usable.push({ file, bytes });
    else files.remove(file);
  }
  return usable;
}

/**
 * Returns whether to treat the log's files as a copy. The `moved` option declares that the files
 * were moved on purpose, in which case they are recorded as the originals.
 */
function resolveCopyStatus(
  { copiedSegments }: SegmentRecoveryResult,
  { moved }: ResolvedOptions,
  files: FileSystem,
): CopyStatus {
  if (moved) {
    updateFileIdsInHeaders(copiedSegments.keys(), files);
    return 'original';
  }
  const statuses = [...copiedSegments.values()];
  const isCertainlyCopied = statuses.includes('copied');
  return isCertainlyCopied ? 'copied' : (statuses[0] ?? 'original');
}

const createWriter = <S extends SegmentCatalog>({
  context,
  files,
  usesThread,
}: LogSetup<S>): Writer =>
  usesThread
    ? new ThreadWriter('durable')
    : new InlineWriter(files, (run) => context.clock.defer(run));

function createComponents<S extends SegmentCatalog>(
  setup: LogSetup<S> & { readonly writer: Writer },
  state: S,
  { isSyncMarkerNeeded }: SegmentRecoveryResult,
  spares: readonly Spare[],
  markers: readonly (StoredEndMarker | undefined)[],
): Omit<LogComponents<S>, 'created' | 'copyStatus'> {
  const { directory, options, context, files } = setup;
  const { logger, clock, random } = context;
  const volume = String(fs.statSync(directory, { bigint: true }).dev);
  const diskMonitor = new DiskMonitor({
    directory,
    clock,
    activeFile: () => appender.activeFile,
    tempFiles: () => pool.tempFiles,
    onPolled: () => appender.retryBackgroundWork(),
    onFileMissing: (cause) => appender.fail(fileMissingError(appender.activeFile.file, cause)),
  });
  const shortageWaiter = new ShortageWaiter(directory, clock, logger);
  const writer = shortageWaiter.wrap(setup.writer);
  const poolOptions = {
    directory,
    logger,
    spares,
    segmentBytes: options.segmentBytes,
    storeBytesMax: options.storeBytesMax,
    bytesInSegments: () => state.bytesUsed,
    segmentFreeBytes: () => appender.segmentFreeBytes,
    segmentUnwrittenBytes: () => appender.segmentUnwrittenBytes,
    reserveBytes: context.limits.logReserveBytes,
    disk: diskMonitor,
  };
  const pool: SegmentPool = new SegmentPool(poolOptions, writer);
  const onFailed = (error: RslError) => appender.fail(error);
  const endMarker = new EndMarkerWriter(
    { directory, catalog: state, files, clock, logger, isAsync: setup.usesThread, onFailed },
    markers,
  );
  const onProgress = (hasRotated: boolean) => {
    if (hasRotated) diskMonitor.poll();
    else diskMonitor.pollIfDue();
    endMarker.schedule();
    setup.onChanged?.();
  };
  const onReclaimed = () => setup.onChanged?.();
  const hooks = { onProgress, onReclaimed, rewriteEndMarker: endMarker.rewrite.bind(endMarker) };
  const appender: Appender = new Appender(
    { ...options, directory },
    { catalog: state, files, writer, pool, clock, random, shortageWaiter, ...hooks },
    isSyncMarkerNeeded,
  );
  pool.adjustSpares();
  endMarker.schedule();
  const components = { pool, diskMonitor, writer, shortageWaiter, appender, endMarker };
  return { ...setup, ...components, volume, state };
}
