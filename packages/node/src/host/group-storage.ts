/**
 * Lists, restores and deletes the data of a host's groups. A group has records in the shared log,
 * and a directory with everything else:
 *
 *   log/                     the shared log, whose lock covers all of `dataDir`
 *   executing-slot           exists while any group executes a slow slot
 *   groups/NAME/             a group's snapshots, failure reports and other files
 *   groups/NAME/recovered    `rsl recover` has made a new group from this member
 *   groups/NAME.deleting/    the group is deleted, but may still have files or records
 *   groups/NAME.restoring/   an unfinished restore
 *
 * The caller must not run two operations on one group at the same time.
 */
import fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { InvalidOptionError, type Logger, RslError } from '@rsl/core';
import type { OpenSharedLog } from '@rsl/log-file';
import { type RestoredBackup, restoreBackup } from '@rsl/snapshot/offline';
import { replaceFile, retryIfOpen, syncDirectory } from '@rsl/platform';
import { checkNoLaterSlots } from '../storage/check-backup.ts';
import { checkLoadable } from '../storage/check-loadable.ts';
import type { HostedRestoreOptions } from './api.ts';
import { directoryNameOf, groupOf } from './directory-names.ts';

const deleting = '.deleting';
const restoring = '.restoring';

export const groupDirectoryOf = (dataDir: string, group: string): string =>
  resolve(dataDir, 'groups', directoryNameOf(group));

/** Keeps the group in `directory` from ever starting again. `where` names its successor. */
export const markRecovered = (directory: string, where: string): void =>
  replaceFile(join(directory, 'recovered'), `${where}\n`);

const remove = (path: string): Promise<void> =>
  retryIfOpen(() => fs.promises.rm(path, { recursive: true, force: true }));
const rename = (from: string, to: string): Promise<void> =>
  retryIfOpen(() => fs.promises.rename(from, to));

/** Creates a group's directory, with the snapshot that `write` stores, entirely or not at all. */
export async function writeGroupDirectory(
  directory: string,
  write: (snapshots: string) => Promise<RestoredBackup>,
): Promise<RestoredBackup> {
  const draft = directory + restoring;
  try {
    await remove(draft);
    const restored = await write(join(draft, 'snapshots'));
    await rename(draft, directory);
    await syncDirectory(dirname(directory));
    return { ...restored, location: directory + restored.location.slice(draft.length) };
  } finally {
    await remove(draft);
  }
}

export class GroupStorage {
  readonly #dataDir: string;
  readonly #parent: string;
  readonly #log: OpenSharedLog;

  /** `dataDir` is an absolute path. */
  constructor(dataDir: string, log: OpenSharedLog) {
    this.#dataDir = dataDir;
    this.#parent = join(dataDir, 'groups');
    this.#log = log;
  }

  /** Finishes the deletions, and discards the restores, that a crash has interrupted. */
  async recover(logger: Logger): Promise<void> {
    await this.#withStorageErrors(async () => {
      await fs.promises.mkdir(this.#parent, { recursive: true, mode: 0o700 });
      await syncDirectory(this.#dataDir);
      for (const group of this.#findGroups(restoring))
        await remove(this.directoryOf(group) + restoring);
    });
    // A failure affects only that group, which cannot start until its deletion has finished.
    for (const group of this.#findGroups(deleting)) {
      await this.finishDeletion(group).catch((err: unknown) => {
        logger.warn({ group, err }, 'failed to finish the deletion of a group');
      });
    }
  }

  directoryOf(group: string): string {
    return groupDirectoryOf(this.#dataDir, group);
  }

  list(): string[] {
    const groups = new Set([...this.#log.listGroups().keys(), ...this.#findGroups('')]);
    for (const group of this.#findGroups(deleting)) groups.delete(group);
    return [...groups].sort();
  }

  hasDirectory(group: string): boolean {
    return group !== '' && fs.existsSync(this.directoryOf(group));
  }

  /** Throws RSL_WRONG_STORE after `markRecovered`. */
  checkNotRecovered(group: string): void {
    const marker = join(this.directoryOf(group), 'recovered');
    if (!fs.existsSync(marker)) return;
    const where = fs.readFileSync(marker, 'utf8').trimEnd();
    const problem = `group ${JSON.stringify(group)} was recovered as a new group in ${where}`;
    throw new RslError('RSL_WRONG_STORE', `${problem}; start that one, and delete this one`);
  }

  /** Deletes a group that is not running. Returns false if there is none. */
  async delete(group: string): Promise<boolean> {
    await this.finishDeletion(group);
    if (!this.#has(group)) return false;
    const directory = this.directoryOf(group);
    // This one step decides the deletion. The group's records must never be used without its
    // snapshots, nor its snapshots by a new group.
    await this.#withStorageErrors(async () => {
      if (this.hasDirectory(group)) await rename(directory, directory + deleting);
      else await fs.promises.mkdir(directory + deleting);
    });
    await this.finishDeletion(group);
    return true;
  }

  /** Completes the group's deletion, if one has begun. Call before the name is used again. */
  finishDeletion(group: string): Promise<void> {
    const marker = this.directoryOf(group) + deleting;
    return this.#withStorageErrors(async () => {
      // Unlike `existsSync`, this throws if it cannot tell.
      if (fs.statSync(marker, { throwIfNoEntry: false }) === undefined) return;
      await syncDirectory(this.#parent);
      // Delete the files first, because the log may need their space to record the deletion.
      for (const name of await fs.promises.readdir(marker)) await remove(join(marker, name));
      await this.#log.deleteGroup(group);
      await remove(marker);
      // If a crash brought the marker back, it would delete a new group of the same name.
      await syncDirectory(this.#parent);
    });
  }

  async restore(options: HostedRestoreOptions): Promise<RestoredBackup> {
    const { group } = options;
    await this.finishDeletion(group);
    if (this.#has(group)) {
      const problem = `this host already has group ${JSON.stringify(group)}`;
      throw new InvalidOptionError(
        'group',
        `${problem}; restore under another name. Delete the existing group only once that has ` +
          'worked, because a deletion also removes its snapshots',
      );
    }
    await checkNoLaterSlots(options.backup);
    await checkLoadable({ backup: options.backup });
    return this.#withStorageErrors(() =>
      writeGroupDirectory(this.directoryOf(group), (to) => restoreBackup({ ...options, to })),
    );
  }

  #has(group: string): boolean {
    return this.hasDirectory(group) || this.#log.listGroups().has(group);
  }

  /** Returns the groups that have a directory with this suffix. */
  #findGroups(suffix: string): string[] {
    try {
      return fs
        .readdirSync(this.#parent)
        .filter((name) => name.endsWith(suffix))
        .flatMap((name) => groupOf(name.slice(0, name.length - suffix.length)) ?? []);
    } catch (cause) {
      throw this.#storageErrorOf(cause);
    }
  }

  async #withStorageErrors<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (cause) {
      throw cause instanceof RslError ? cause : this.#storageErrorOf(cause);
    }
  }

  #storageErrorOf(cause: unknown): RslError {
    const problem = `cannot use ${this.#parent} (${String(cause)})`;
    const message = `${problem}; check the directory and the disk, then try again`;
    return new RslError('RSL_STORAGE_UNUSABLE', message, { cause });
  }
}
