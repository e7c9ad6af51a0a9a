import path from 'node:path';
import {
  InvalidOptionError,
  SnapshotCorruptError,
  SnapshotGoneError,
  StorageError,
} from '@rsl/core';
import type {
  PortContext,
  Slot,
  SnapshotDescriptor,
  SnapshotMeta,
  SnapshotKey,
  SnapshotReader,
  SnapshotStore,
  SnapshotWriter,
} from '@rsl/core/protocol';
import type { DirectoryLock } from '@rsl/storage/directory-lock';
import { withStorageErrors } from '../errors.ts';
import type { FileSystem, OpenFile } from './file-system.ts';
import { ThrottledDeleter } from './throttled-deleter.ts';
import { type SnapshotFileInfo, isReadable, readMetadata } from './read-metadata.ts';
import { committedPath, quarantinePath, copyPath, draftPath } from './file-names.ts';
import {
  isCommittedFileName,
  isCopyFileName,
  isDraftFileName,
  parseCopyFileName,
} from './file-names.ts';
import type { ResolvedStoreOptions } from './store-options.ts';
import type { SnapshotHeader } from './file-format.ts';
import { FileSnapshotReader } from './snapshot-reader.ts';
import { type SnapshotWriterOptions, FileSnapshotWriter } from './snapshot-writer.ts';

/** Whose snapshots they are. */
export type StoreContext = Pick<PortContext, 'group' | 'logger'>;

/** Snapshots in files of one directory. */
export class FileSnapshotStore implements SnapshotStore {
  readonly #directory: string;
  readonly #options: ResolvedStoreOptions;
  readonly #context: StoreContext;
  readonly #files: FileSystem;
  readonly #kept = new Map<Slot, SnapshotMeta>();
  readonly #readers = new Set<SnapshotReader>();
  readonly #freeing: ThrottledDeleter;
  /** Readers that are not yet among the others. */
  #opening = 0;
  #creating: SnapshotWriter | 'soon' | undefined;
  #copying: SnapshotWriter | 'soon' | undefined;
  #drafts = 0;
  #lock: DirectoryLock | undefined;
  #closed = false;

  private constructor(
    directory: string,
    options: ResolvedStoreOptions,
    context: StoreContext,
    files: FileSystem,
  ) {
    this.#directory = directory;
    this.#options = options;
    this.#context = context;
    this.#files = files;
    this.#freeing = new ThrottledDeleter(options.freeBytesPerSecondMax, (err) =>
      context.logger.warn({ err }, 'a snapshot was not freed in steps; look after the medium'),
    );
  }

  /**
   * RSL_STORAGE_UNUSABLE; RSL_STORAGE_LOCKED while another store is open on it (S7);
   * RSL_WRONG_STORE if another group's snapshots are in it.
   */
  static async open(
    directory: string,
    options: ResolvedStoreOptions,
    context: StoreContext,
    files: FileSystem,
  ): Promise<FileSnapshotStore> {
    const store = new FileSnapshotStore(directory, options, context, files);
    try {
      await store.#open();
    } catch (cause) {
      await store.#lock?.release();
      if ((cause as { code?: string }).code?.startsWith('RSL_')) throw cause;
      const what = `${directory}: it cannot be used; check the path, its owner and its mode`;
      throw new StorageError('RSL_STORAGE_UNUSABLE', what, { cause });
    }
    return store;
  }

  async list(): Promise<readonly SnapshotMeta[]> {
    return [...this.#kept.values()].sort((a, b) => b.slot - a.slot);
  }

  locationOf({ slot }: SnapshotMeta): string {
    return committedPath(this.#directory, slot);
  }

  async create(about: SnapshotDescriptor): Promise<SnapshotWriter> {
    this.#mustBeOpen();
    if (this.#creating !== undefined) throw busy('create');
    this.#creating = 'soon';
    this.#drafts += 1;
    const file = draftPath(this.#directory, this.#drafts);
    const ended = (): void => void (this.#creating = undefined);
    const draft = {
      ...this.#draftOf(about, file),
      isDirect: this.#options.direct,
      onClosed: ended,
    };
    const writer = await this.#write(draft, async () => false);
    this.#creating = writer;
    return writer;
  }

  async copy(meta: SnapshotMeta): Promise<SnapshotWriter> {
    this.#mustBeOpen();
    if (this.#copying !== undefined) throw busy('copy');
    this.#copying = 'soon';
    const file = copyPath(this.#directory, meta);
    const ended = (): void => void (this.#copying = undefined);
    const { layout, membership, slot } = meta;
    const draft = {
      ...this.#draftOf({ slot, membership, layout }, file),
      expected: meta,
      onClosed: ended,
    };
    const writer = await this.#write(draft, () => this.#hasCopy(file));
    this.#copying = writer;
    return writer;
  }

  async findPartialCopy(): Promise<SnapshotKey | undefined> {
    this.#mustBeOpen();
    const names = await withStorageErrors(this.#directory, () => this.#files.list(this.#directory));
    const name = names.find(isCopyFileName);
    return name === undefined ? undefined : parseCopyFileName(name);
  }

  async open(meta: SnapshotMeta): Promise<SnapshotReader> {
    this.#mustBeOpen();
    if (this.#kept.get(meta.slot)?.digest !== meta.digest) throw new SnapshotGoneError(meta.slot);
    const name = committedPath(this.#directory, meta.slot);
    this.#opening += 1;
    return withStorageErrors(name, async () => {
      const file = await this.#files.open(name, 'read');
      try {
        return this.#readerOf(name, file, await this.#look(name, file), meta);
      } catch (error) {
        await file.close();
        throw error;
      }
    }).finally(() => (this.#opening -= 1));
  }

  /** The medium is looked at again: what was there at the start may not be any more. */
  #readerOf(
    name: string,
    file: OpenFile,
    found: SnapshotFileInfo | undefined,
    { digest }: SnapshotMeta,
  ): SnapshotReader {
    if (found?.meta.digest !== digest) {
      throw new SnapshotCorruptError(name, 0, 'not the snapshot that was committed');
    }
    const ended = (): void => void this.#readers.delete(reader);
    const reader = new FileSnapshotReader(name, found.meta, file, found.offsets, ended);
    this.#readers.add(reader);
    return reader;
  }

  /** A file that is open stays readable when its name goes: nothing else has to be done for it. */
  async discard(before: Slot): Promise<void> {
    this.#mustBeOpen();
    const slots = [...this.#kept.keys()].filter((slot) => slot < before);
    for (const slot of slots) this.#kept.delete(slot);
    const last = slots.pop();
    if (last === undefined) return;
    await withStorageErrors(this.#directory, async () => {
      for (const slot of slots) await this.#files.remove(committedPath(this.#directory, slot));
      await this.#remove(last);
    });
  }

  /** Durably, with all that were removed before it; only one is freed in steps. */
  async #remove(slot: Slot): Promise<void> {
    const name = committedPath(this.#directory, slot);
    const isRead = this.#opening > 0 || [...this.#readers].some(({ meta }) => meta.slot === slot);
    const isAtOnce = isRead || this.#options.freeBytesPerSecondMax === 0;
    // One that cannot be opened goes at once as well.
    let held = isAtOnce ? undefined : await this.#files.open(name, 'write').catch(() => undefined);
    try {
      await this.#files.remove(name);
      await this.#files.syncDirectory(this.#directory);
      if (held === undefined || this.#closed) return;
      this.#freeing.enqueue(held);
      held = undefined;
    } finally {
      await held?.close();
    }
  }

  async quarantine({ digest, slot }: SnapshotMeta): Promise<void> {
    this.#mustBeOpen();
    if (this.#kept.get(slot)?.digest !== digest) return;
    this.#kept.delete(slot);
    await this.#setAside(committedPath(this.#directory, slot));
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    try {
      await this.#freeing.flush();
      for (const reader of this.#readers) await reader.close();
      for (const writer of [this.#creating, this.#copying]) {
        if (typeof writer === 'object') await writer.suspend();
      }
    } finally {
      await this.#lock?.release();
    }
  }

  // ---- opening

  async #open(): Promise<void> {
    const files = this.#files;
    await files.makeDirectory(this.#directory);
    this.#lock = await files.lock(this.#directory);
    // Whoever renamed one may have ended before its name was durable, and the log is cut for it.
    await files.syncDirectory(this.#directory);
    const names = await files.list(this.#directory);
    for (const name of names.filter(isDraftFileName)) await files.remove(this.#pathOf(name));
    for (const name of names.filter(isCommittedFileName)) await this.#takeIn(this.#pathOf(name));
  }

  #pathOf(name: string): string {
    return path.join(this.#directory, name);
  }

  async #takeIn(file: string): Promise<void> {
    const opened = await this.#files.open(file, 'read');
    let found: SnapshotFileInfo | undefined;
    try {
      found = await this.#look(file, opened);
    } finally {
      await opened.close();
    }
    if (found !== undefined) this.#kept.set(found.meta.slot, found.meta);
    else await this.#setAside(file);
  }

  /** What a file says of itself; undefined if that is not to be believed. */
  async #look(name: string, file: OpenFile): Promise<SnapshotFileInfo | undefined> {
    const looked = await readMetadata(file);
    if (looked.header !== undefined) this.#mustBeOurs(looked.header);
    if (!isReadable(looked)) {
      // To set it aside would lose the state to whoever goes back to the version that wrote it.
      if (looked.isNewerVersion === true) throw ofLaterVersion(name);
      return undefined;
    }
    return committedPath(this.#directory, looked.meta.slot) === name ? looked : undefined;
  }

  #mustBeOurs({ group }: SnapshotHeader): void {
    if (group === this.#context.group) return;
    throw new StorageError(
      'RSL_WRONG_STORE',
      `${this.#directory} has snapshots of group ${JSON.stringify(group)}, not ` +
        `${JSON.stringify(this.#context.group)}; give each group its own directory`,
    );
  }

  // ---- writing

  #draftOf(
    about: SnapshotDescriptor,
    file: string,
  ): Omit<SnapshotWriterOptions, 'onClosed' | 'expected'> {
    const header = { group: this.#context.group, ...this.#options, descriptor: about };
    const directory = this.#directory;
    const target = committedPath(directory, about.slot);
    const onCommitted = (meta: SnapshotMeta): void => void this.#kept.set(meta.slot, meta);
    return { files: this.#files, file, target, directory, header, onCommitted };
  }

  async #write(
    draft: SnapshotWriterOptions,
    isLeftBehind: () => Promise<boolean>,
  ): Promise<SnapshotWriter> {
    try {
      return await FileSnapshotWriter.open(draft, await isLeftBehind());
    } catch (error) {
      draft.onClosed();
      throw error;
    }
  }

  /** Room for one: what another copy has left is of no use any more. */
  async #hasCopy(file: string): Promise<boolean> {
    return withStorageErrors(this.#directory, async () => {
      const names = (await this.#files.list(this.#directory)).filter(isCopyFileName);
      const others = names.filter((name) => this.#pathOf(name) !== file);
      for (const name of others) await this.#files.remove(this.#pathOf(name));
      return names.length > others.length;
    });
  }

  async #setAside(file: string): Promise<void> {
    const aside = quarantinePath(this.#directory);
    this.#context.logger.warn({ file, aside }, 'a snapshot that cannot be verified is set aside');
    await withStorageErrors(file, async () => {
      await this.#files.rename(file, aside);
      await this.#files.syncDirectory(this.#directory);
    });
  }

  #mustBeOpen(): void {
    if (this.#closed) throw new InvalidOptionError('store', 'this store was closed');
  }
}

const ofLaterVersion = (name: string): StorageError => {
  const what = `${name} was written by a later version; open it with the one that wrote it`;
  return new StorageError('RSL_WRONG_STORE', what);
};

const busy = (what: string): InvalidOptionError =>
  new InvalidOptionError(what, 'another one is being written; commit, abort or leave it first');
