/**
 * A `SnapshotStore` that stores each snapshot as a file in one directory. A snapshot is written
 * either by a *save* of the local state or by a *copy* from a peer.
 */
import path from 'node:path';
import {
  type Factory,
  InvalidOptionError,
  isRslError,
  RslError,
  type Slot,
  SnapshotCorruptError,
} from '@rsl/core';
import {
  coreModuleUrl,
  type OpenContext,
  type SnapshotDescriptor,
  type SnapshotFootprint,
  snapshotGoneError,
  type SnapshotKey,
  type SnapshotMeta,
  type SnapshotReader,
  type SnapshotStore,
  type SnapshotWriter,
} from '@rsl/core/protocol';
import type { DirectoryLock } from '@rsl/storage/directory-lock';
import { canDeleteOpenFiles } from '@rsl/platform';
import { withStorageErrors } from '../errors.ts';
import { type FileSystem, nodeFileSystem, type OpenFile } from './file-system.ts';
import { ThrottledDeleter } from './throttled-deleter.ts';
import { type SnapshotFileInfo, isReadable, readMetadata } from './read-metadata.ts';
import { committedPath, quarantinePath, copyPath, draftPath } from './file-names.ts';
import { divergedDirectoryName, quarantineFileName } from './file-names.ts';
import {
  isCommittedFileName,
  isCopyFileName,
  isDraftFileName,
  parseCopyFileName,
} from './file-names.ts';
import {
  type FileSnapshotsOptions,
  resolveStoreOptions,
  type StoreOptions,
} from './store-options.ts';
import type { SnapshotHeader } from './file-format.ts';
import { FileSnapshotReader } from './snapshot-reader.ts';
import { type SnapshotWriterOptions, FileSnapshotWriter } from './snapshot-writer.ts';

export interface StoreContext extends Pick<OpenContext, 'group' | 'logger'> {
  /** True for a directory of backups, in which opening the store deletes and renames nothing. */
  readonly isBackup?: boolean;
}

/**
 * Stores snapshots as files in `directory`, which is created if needed and locked while the store
 * is open. It must not be the log's directory. Throws RSL_INVALID_OPTION for an invalid option.
 */
export function fileSnapshots(
  directory: string,
  options: FileSnapshotsOptions = {},
): Factory<SnapshotStore> {
  const resolved = resolveStoreOptions(directory, options);
  return {
    coreModuleUrl, // Lets the replica check that this package uses the same copy of `@rsl/core`.
    open: (context) => FileSnapshotStore.open(directory, resolved, context, nodeFileSystem),
    location: path.resolve(directory),
  };
}

export class FileSnapshotStore implements SnapshotStore {
  readonly #directory: string;
  readonly #options: StoreOptions;
  readonly #context: StoreContext;
  readonly #files: FileSystem;
  readonly #committed = new Map<Slot, SnapshotMeta>();
  /**
   * The slots of the latest save and the latest copy. If they are equal, both writers have the same
   * target file, so a writer that fails must not delete that file.
   */
  readonly #writtenSlots = { save: 0, copy: 0 };
  readonly #readers = new Set<SnapshotReader>();
  readonly #deleter: ThrottledDeleter;
  /** Work that has a file open without being in `#readers`. `close` waits for it. */
  readonly #inProgress = new Set<Promise<unknown>>();
  #pendingOpens = 0; // The number of readers that are being opened, and so are not in `#readers`.
  #saveWriter: SnapshotWriter | 'opening' | undefined;
  #copyWriter: SnapshotWriter | 'opening' | undefined;
  #draftCount = 0; // Used to name each save's temporary file (draft).
  #lock: DirectoryLock | undefined;
  #recreation: Promise<void> | undefined;
  #isClosed = false;

  private constructor(
    directory: string,
    options: StoreOptions,
    context: StoreContext,
    files: FileSystem,
  ) {
    this.#directory = directory;
    this.#options = options;
    this.#context = context;
    this.#files = files;
    this.#deleter = new ThrottledDeleter(options.deleteBytesPerSecondMax, (err) =>
      context.logger.warn({ err }, 'throttled snapshot deletion failed; check the disk'),
    );
  }

  /**
   * Opens and locks the directory. Rejects with RSL_STORAGE_LOCKED if another store has it open,
   * RSL_WRONG_STORE if the snapshots are from another group, RSL_INCOMPATIBLE if one has a newer
   * format, or RSL_STORAGE_UNUSABLE for an I/O error.
   */
  static async open(
    directory: string,
    options: StoreOptions,
    context: StoreContext,
    files: FileSystem,
  ): Promise<FileSnapshotStore> {
    const store = new FileSnapshotStore(directory, options, context, files);
    try {
      await store.#open();
    } catch (cause) {
      await store.#lock?.release();
      if ((cause as { code?: string }).code?.startsWith('RSL_')) throw cause;
      const problem = `${directory} cannot be used; check the path, its owner and its permissions`;
      throw new RslError('RSL_STORAGE_UNUSABLE', problem, { cause });
    }
    return store;
  }

  async list(): Promise<readonly SnapshotMeta[]> {
    return [...this.#committed.values()].sort((a, b) => b.slot - a.slot);
  }

  bytesFree(): Promise<number> {
    return withStorageErrors(this.#directory, () => this.#files.freeSpace(this.#directory));
  }

  footprint(): Promise<SnapshotFootprint> {
    const measuring = withStorageErrors(this.#directory, async () => {
      const volume = await this.#files.volumeOf(this.#directory);
      const [newest] = await this.list();
      if (newest === undefined) return { volume, newestBytes: 0 };
      const file = await this.#files.open(this.locationOf(newest), 'read');
      try {
        // Report the file's length, not its disk usage. The next snapshot may not compress as well,
        // and some file systems report too little usage just after a write.
        return { volume, newestBytes: await file.length() };
      } finally {
        await file.close();
      }
    });
    return this.#track(measuring);
  }

  #track<T>(work: Promise<T>): Promise<T> {
    const forget = (): void => void this.#inProgress.delete(work);
    this.#inProgress.add(work);
    work.then(forget, forget);
    return work;
  }

  async reclaim({ partialCopy }: { readonly partialCopy: boolean }): Promise<void> {
    this.#assertOpen();
    await this.#deleter.flush();
    await withStorageErrors(this.#directory, async () => {
      await this.#files.remove(quarantinePath(this.#directory));
      if (!partialCopy) return;
      for (const name of (await this.#files.list(this.#directory)).filter(isCopyFileName))
        if (this.#copyWriter === undefined) await this.#files.remove(this.#pathOf(name));
    });
  }

  locationOf({ slot }: SnapshotMeta): string {
    return committedPath(this.#directory, slot);
  }

  async create(descriptor: SnapshotDescriptor): Promise<SnapshotWriter> {
    this.#assertOpen();
    if (this.#saveWriter !== undefined) throw busyError('create');
    this.#saveWriter = 'opening';
    this.#draftCount += 1;
    this.#writtenSlots.save = descriptor.slot;
    const file = draftPath(this.#directory, this.#draftCount);
    const onClosed = (): void => {
      this.#saveWriter = undefined;
    };
    const options = { ...this.#writerOptions(descriptor, file), onClosed };
    const writer = await this.#openWriter(options, async () => false); // A save never resumes.
    this.#saveWriter = writer;
    return writer;
  }

  async copy(meta: SnapshotMeta): Promise<SnapshotWriter> {
    this.#assertOpen();
    if (this.#copyWriter !== undefined) throw busyError('copy');
    this.#copyWriter = 'opening';
    this.#writtenSlots.copy = meta.slot;
    const file = copyPath(this.#directory, meta);
    const onClosed = (): void => {
      this.#copyWriter = undefined;
    };
    const { layout, membership, slot } = meta;
    const options: SnapshotWriterOptions = {
      ...this.#writerOptions({ slot, membership, layout }, file),
      expected: meta,
      onClosed,
    };
    const writer = await this.#openWriter(options, () => this.#prepareCopy(file));
    this.#copyWriter = writer;
    return writer;
  }

  async findPartialCopy(): Promise<SnapshotKey | undefined> {
    this.#assertOpen();
    const names = await withStorageErrors(this.#directory, () => this.#files.list(this.#directory));
    const name = names.find(isCopyFileName);
    return name === undefined ? undefined : parseCopyFileName(name);
  }

  async open(meta: SnapshotMeta): Promise<FileSnapshotReader> {
    this.#assertOpen();
    const { digest, slot } = meta;
    if (this.#committed.get(slot)?.digest !== digest) throw snapshotGoneError({ slot });
    const filePath = committedPath(this.#directory, slot);
    this.#pendingOpens += 1;
    const opening = withStorageErrors(filePath, async () => {
      const file = await this.#openCommitted(slot);
      try {
        const info = await this.#readInfo(filePath, file).catch(ignoreForeignFile);
        return this.#createReader(filePath, file, info, meta);
      } catch (error) {
        await file.close();
        throw error;
      }
    });
    return this.#track(opening).finally(() => (this.#pendingOpens -= 1));
  }

  /** Forgets a snapshot whose file has disappeared, and rejects with RSL_SNAPSHOT_GONE. */
  async #openCommitted(slot: Slot): Promise<OpenFile> {
    const [file, meta] = [committedPath(this.#directory, slot), this.#committed.get(slot)];
    try {
      return await this.#files.open(file, 'read');
    } catch (error) {
      if (!isMissing(error)) throw error;
      // This store may itself have deleted or replaced the snapshot meanwhile.
      if (this.#committed.get(slot) === meta) {
        this.#committed.delete(slot);
        const message = 'a snapshot file was deleted; keep cleanup jobs out of its directory';
        this.#context.logger.warn({ file }, message);
      }
      throw snapshotGoneError({ slot });
    }
  }

  /** Creates a reader. Checks the digest again, in case the file changed after the store opened. */
  #createReader(
    filePath: string,
    file: OpenFile,
    info: SnapshotFileInfo | undefined,
    { digest, slot }: SnapshotMeta,
  ): FileSnapshotReader {
    if (info?.meta.digest !== digest) {
      // A save of the same slot replaces the file just before it is listed.
      if (info !== undefined && this.#saveWriter !== undefined && this.#writtenSlots.save === slot)
        throw snapshotGoneError({ slot });
      throw new SnapshotCorruptError(
        filePath,
        0,
        'the file is not the snapshot that was committed',
      );
    }
    const onClosed = (closing: Promise<void>): void => {
      this.#readers.delete(reader);
      void this.#track(closing);
    };
    const reader = new FileSnapshotReader(filePath, info.meta, file, info.offsets, onClosed);
    this.#readers.add(reader);
    return reader;
  }

  /** Deletes the snapshots below `before`. Open readers can still read the unlinked files. */
  async discardBefore(before: Slot, except?: Slot): Promise<void> {
    this.#assertOpen();
    const slots = [...this.#committed.keys()].filter((slot) => slot < before && slot !== except);
    for (const slot of slots) this.#committed.delete(slot);
    // Sync the directory only once, after the final deletion.
    const last = slots.pop();
    if (last === undefined) return;
    await withStorageErrors(this.#directory, async () => {
      for (const slot of slots) await this.#files.remove(committedPath(this.#directory, slot));
      await this.#removeAndSync(last);
    });
  }

  /**
   * Unlinks a snapshot and syncs the directory. If throttling is enabled and no reader may be using
   * the file, `#deleter` then frees the file's space gradually.
   */
  async #removeAndSync(slot: Slot): Promise<void> {
    const filePath = committedPath(this.#directory, slot);
    const isBeingRead =
      this.#pendingOpens > 0 || [...this.#readers].some(({ meta }) => meta.slot === slot);
    const skipsThrottling =
      isBeingRead || this.#options.deleteBytesPerSecondMax === 0 || !canDeleteOpenFiles();
    // If the file cannot be opened, it is deleted without throttling.
    let file = skipsThrottling
      ? undefined
      : await this.#files.open(filePath, 'write').catch(() => undefined);
    try {
      await this.#files.remove(filePath);
      await this.#files.syncDirectory(this.#directory);
      if (file === undefined || this.#isClosed) return;
      this.#deleter.enqueue(file);
      file = undefined; // `#deleter` now owns the file, and will close it.
    } finally {
      await file?.close();
    }
  }

  async quarantine({ digest, slot }: SnapshotMeta): Promise<void> {
    this.#assertOpen();
    if (this.#committed.get(slot)?.digest !== digest) return;
    this.#committed.delete(slot);
    await this.#moveToQuarantine(committedPath(this.#directory, slot));
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    try {
      await this.#deleter.flush();
      await Promise.allSettled(this.#inProgress); // This may add readers.
      for (const reader of this.#readers) await reader.close();
      await Promise.allSettled(this.#inProgress);
      for (const writer of [this.#saveWriter, this.#copyWriter]) {
        if (typeof writer === 'object') await writer.suspend();
      }
    } finally {
      await this.#lock?.release();
    }
  }

  async openDivergedStore(): Promise<SnapshotStore> {
    this.#assertOpen();
    const directory = this.#pathOf(divergedDirectoryName);
    const options = { ...this.#options, locksDirectory: false }; // This store's lock covers it.
    return FileSnapshotStore.open(directory, options, this.#context, this.#files);
  }

  async findQuarantined(): Promise<string | undefined> {
    const names = await withStorageErrors(this.#directory, () => this.#files.list(this.#directory));
    return names.includes(quarantineFileName) ? quarantinePath(this.#directory) : undefined;
  }

  async #open(): Promise<void> {
    const files = this.#files;
    await files.makeDirectory(this.#directory);
    if (this.#options.locksDirectory) this.#lock = await files.lock(this.#directory);
    // A crash may have left a snapshot's rename unsynced. Make it durable now, before the replica
    // relies on that snapshot to truncate the log.
    await files.syncDirectory(this.#directory);
    const names = await files.list(this.#directory);
    // Read every header before changing anything, because one may show that the directory belongs
    // to another group or to a later RSL version.
    const corrupt: string[] = [];
    for (const file of names.filter(isCommittedFileName).map((name) => this.#pathOf(name)))
      if (!(await this.#tryRegister(file))) corrupt.push(file);
    if (this.#context.isBackup === true) return;
    for (const name of names.filter(isDraftFileName)) await files.remove(this.#pathOf(name));
    for (const file of corrupt) await this.#moveToQuarantine(file);
  }

  #pathOf(name: string): string {
    return path.join(this.#directory, name);
  }

  /** Returns false if the file is corrupt. */
  async #tryRegister(file: string): Promise<boolean> {
    const handle = await this.#files.open(file, 'read');
    let info: SnapshotFileInfo | undefined;
    try {
      info = await this.#readInfo(file, handle);
    } finally {
      await handle.close();
    }
    if (info !== undefined) this.#committed.set(info.meta.slot, info.meta);
    return info !== undefined;
  }

  /** Reads a file's metadata. Returns undefined if it is corrupt or contradicts the file name. */
  async #readInfo(filePath: string, file: OpenFile): Promise<SnapshotFileInfo | undefined> {
    const info = await readMetadata(file, filePath);
    if (info.header !== undefined) this.#checkGroup(info.header);
    if (!isReadable(info)) return undefined;
    return committedPath(this.#directory, info.meta.slot) === filePath ? info : undefined;
  }

  #checkGroup({ group }: SnapshotHeader): void {
    if (group === this.#context.group) return;
    const [actual, expected] = [JSON.stringify(group), JSON.stringify(this.#context.group)];
    const problem = `${this.#directory} has snapshots of group ${actual}, not ${expected}`;
    throw new RslError('RSL_WRONG_STORE', `${problem}; give each group its own directory`);
  }

  #writerOptions(
    descriptor: SnapshotDescriptor,
    file: string,
  ): Omit<SnapshotWriterOptions, 'onClosed' | 'expected'> {
    const header = { group: this.#context.group, ...this.#options, descriptor };
    const directory = this.#directory;
    const target = committedPath(directory, descriptor.slot);
    const onCommitted = (meta: SnapshotMeta): void => void this.#committed.set(meta.slot, meta);
    const mustKeepTarget = (): boolean =>
      this.#committed.has(descriptor.slot) || this.#writtenSlots.save === this.#writtenSlots.copy;
    return { files: this.#files, file, target, directory, header, mustKeepTarget, onCommitted };
  }

  async #openWriter(
    options: SnapshotWriterOptions,
    shouldResume: () => Promise<boolean>,
  ): Promise<SnapshotWriter> {
    const open = async () => FileSnapshotWriter.open(options, await shouldResume());
    try {
      return await open().catch(async (error: Error) => {
        if (!isMissing(error.cause)) throw error;
        this.#recreation ??= this.#track(this.#recreateDirectory());
        await this.#recreation.finally(() => (this.#recreation = undefined));
        return open();
      });
    } catch (error) {
      options.onClosed();
      throw error;
    }
  }

  /** Creates and locks a deleted directory again. Fails if its parent has been deleted too. */
  #recreateDirectory(): Promise<void> {
    const [directory, files] = [this.#directory, this.#files];
    return withStorageErrors(directory, async () => {
      this.#assertOpen();
      await files.volumeOf(path.dirname(path.resolve(directory)));
      await this.#lock?.release();
      this.#lock = undefined;
      await files.makeDirectory(directory);
      if (this.#options.locksDirectory) this.#lock = await files.lock(directory);
      this.#context.logger.warn({ directory }, 'created the deleted snapshot directory again');
    });
  }

  /** Deletes all partial copies except `file`, and returns whether `file` exists. */
  async #prepareCopy(file: string): Promise<boolean> {
    return withStorageErrors(this.#directory, async () => {
      const names = (await this.#files.list(this.#directory)).filter(isCopyFileName);
      const others = names.filter((name) => this.#pathOf(name) !== file);
      for (const name of others) await this.#files.remove(this.#pathOf(name));
      return names.length > others.length;
    });
  }

  async #moveToQuarantine(file: string): Promise<void> {
    const target = quarantinePath(this.#directory);
    this.#context.logger.warn({ file, movedTo: target }, 'snapshot file quarantined');
    await withStorageErrors(file, async () => {
      await this.#files.rename(file, target);
      await this.#files.syncDirectory(this.#directory);
    });
  }

  #assertOpen(): void {
    if (this.#isClosed) throw new InvalidOptionError('store', 'the snapshot store is closed');
  }
}

const isMissing = (error: unknown): boolean =>
  (error as NodeJS.ErrnoException | undefined)?.code === 'ENOENT';

/** A file of another group or format, in place of a committed snapshot, counts as corrupt. */
function ignoreForeignFile(error: unknown): undefined {
  if (isRslError(error, 'RSL_WRONG_STORE') || isRslError(error, 'RSL_INCOMPATIBLE')) return;
  throw error;
}

const busyError = (method: string): InvalidOptionError =>
  new InvalidOptionError(method, 'another writer is open; commit, abort or suspend it first');
