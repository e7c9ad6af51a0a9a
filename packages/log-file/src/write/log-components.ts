/** What an open log consists of, and how opening puts it together. */
import fs from 'node:fs';
import type { PortContext, StoreId } from '@rsl/core/protocol';
import { createStore, removeUnfinishedStore } from './create-store.ts';
import { listDirectory, type StoreIdentity, readIdentity } from '../format/directory.ts';
import { fileMissingError } from './errors.ts';
import type { FileSystem } from '../format/file-system.ts';
import { GroupSync } from './group-sync.ts';
import { supportsDirectIo } from '@rsl/storage/direct-io';
import type { DirectoryLock } from '@rsl/storage/directory-lock';
import type { CopyStatus } from '@rsl/storage';
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import { DiskMonitor } from './disk-monitor.ts';
import type { ResolvedOptions } from '../options.ts';
import { type SegmentRecoveryResult, recordOrigins, recoverSegments } from '../read/recover.ts';
import { SegmentPool } from './segment-pool.ts';
import { prepareUnsyncedFlag, syncAndClearUnsyncedFlag } from './unsynced-flag.ts';
import { InlineWriter, ThreadWriter, type Writer } from './writer.ts';

export interface OpenLogContext<S extends SegmentCatalog> {
  readonly directory: string;
  readonly options: ResolvedOptions;
  readonly context: PortContext;
  readonly files: FileSystem;
  readonly lock: DirectoryLock;
  /** Unless given, what the options ask for. */
  readonly writer?: Writer | undefined;
  /** Of a log of which nothing is known yet. */
  createState(this: void, store: StoreId): S;
  /** When everything is read, before anything is written. */
  afterRecovery?(this: void, state: S): Promise<void>;
  /** After each write that is durable. */
  onWritten?(this: void): void;
}

export interface LogComponents<S extends SegmentCatalog> extends OpenLogContext<S> {
  readonly created: boolean;
  readonly copied: CopyStatus;
  readonly state: S;
  readonly pool: SegmentPool;
  readonly diskMonitor: DiskMonitor;
  readonly writer: Writer;
  readonly groupSync: GroupSync;
}

export async function openLogComponents<S extends SegmentCatalog>(
  opening: OpenLogContext<S>,
): Promise<LogComponents<S>> {
  const { directory, options, context, files } = opening;
  const found = listDirectory(directory);
  for (const draft of found.drafts) files.remove(draft);
  const created = !found.hasIdentity;
  // Nothing is changed in the log of somebody else.
  const known = created ? undefined : readIdentity(directory, context);
  await prepareUnsyncedFlag(directory, options);
  if (created) {
    removeUnfinishedStore(directory, found, files);
    await createStore(directory, context, options, files);
  }
  const identity = known ?? readIdentity(directory, context);
  const state = opening.createState(identity.store);
  const { recovered, spares } = await recoverFiles(opening, identity, state);
  await opening.afterRecovery?.(state);
  const copied = verdictOf(recovered, options, files);
  return { ...joined(opening, state, recovered, spares), created, copied };
}

/** When nothing waits any more; the lock is for the caller to release. */
export async function closeLogComponents<S extends SegmentCatalog>(
  parts: LogComponents<S>,
): Promise<void> {
  const { directory, diskMonitor, options, groupSync, writer } = parts;
  const hasFailed = groupSync.failure !== undefined;
  diskMonitor.close();
  await writer.close();
  groupSync.close();
  if (options.sync === 'none' && !hasFailed) await syncAndClearUnsyncedFlag(directory);
}

async function recoverFiles<S extends SegmentCatalog>(
  { directory, options, files }: OpenLogContext<S>,
  identity: StoreIdentity,
  state: S,
): Promise<{ readonly recovered: SegmentRecoveryResult; readonly spares: readonly string[] }> {
  const { segments, spares } = listDirectory(directory);
  const recovered = await recoverSegments(directory, segments, identity, files, state);
  // What was renamed last may be known to nobody but this machine's memory.
  files.syncDirectory(directory);
  const usable = spares.filter((file) => fs.statSync(file).size === options.segmentBytes);
  for (const file of spares) if (!usable.includes(file)) files.remove(file);
  return { recovered, spares: usable };
}

function verdictOf(
  { copiedSegments }: SegmentRecoveryResult,
  { moved }: ResolvedOptions,
  files: FileSystem,
): CopyStatus {
  if (moved) {
    recordOrigins(copiedSegments.keys(), files);
    return 'no';
  }
  const verdicts = [...copiedSegments.values()];
  return verdicts.includes('files') ? 'files' : (verdicts[0] ?? 'no');
}

function joined<S extends SegmentCatalog>(
  opening: OpenLogContext<S>,
  state: S,
  { isSyncMarkerNeeded }: SegmentRecoveryResult,
  spares: readonly string[],
): Omit<LogComponents<S>, 'created' | 'copied'> {
  const { directory, options, context, files } = opening;
  const { logger, clock, random } = context;
  const diskMonitor = new DiskMonitor({
    directory,
    clock,
    activeFile: () => groupSync.activeFile,
    drafts: () => pool.drafts,
    onPolled: () => groupSync.onSpaceAvailable(),
    onFileMissing: (cause) => groupSync.fail(fileMissingError(groupSync.activeFile.file, cause)),
  });
  const isThread = options.sync === 'thread';
  const writer =
    opening.writer ??
    (isThread ? new ThreadWriter('durable') : new InlineWriter(files, (run) => clock.defer(run)));
  const isDirect = options.direct && supportsDirectIo(state.current.file);
  if (options.direct && !isDirect) {
    logger.warn({ directory }, 'this medium takes no direct writes; the page cache is used');
  }
  const poolOptions = {
    isDirect,
    directory,
    logger,
    spares,
    segmentBytes: options.segmentBytes,
    storeBytesMax: options.storeBytesMax,
    segmentsBytes: () => state.bytesUsed,
    onAllocated: (bytes: number) => diskMonitor.recordAllocation(bytes),
  };
  const pool: SegmentPool = new SegmentPool(poolOptions, writer);
  const onProgress = (isOtherFile: boolean) => {
    if (isOtherFile) diskMonitor.poll();
    else diskMonitor.pollIfDue();
    opening.onWritten?.();
  };
  const groupSync: GroupSync = new GroupSync(
    { ...options, directory, isDirect, writeImmediately: isThread },
    { state, files, writer, pool, clock, random, onProgress },
    isSyncMarkerNeeded,
  );
  return { ...opening, state, pool, diskMonitor, writer, groupSync };
}
