import fs from 'node:fs';
import { InvalidOptionError } from '@rsl/core';
import { lockDirectory } from '@rsl/storage/directory-lock';
import {
  draftFile,
  type StoreIdentity,
  identityFile,
  serializeIdentity,
  parseIdentity,
  toStorageError,
} from '../format/directory.ts';
import { runTask, createFileSystem } from '../format/file-system.ts';
import { formatVersion } from '../format/segment-header.ts';
import { sharedIdentity } from '../format/shared-record.ts';
import type { Successor } from '../format/successor.ts';

/** A log that no replica can open meanwhile. */
export interface LockedLog {
  /**
   * Gives the store up for good, durably: whoever opens it hears RSL_WRONG_STORE, and where its
   * group went on (S9). Nothing else in it is changed, so that it can still be looked into.
   */
  abandon(successor: Successor): void;
  /** Others may open it again. */
  release(): Promise<void>;
}

/**
 * Keeps the log of a stopped replica from being opened, for whoever does something with it that no
 * replica may come in between. RSL_STORAGE_LOCKED: one has it open; RSL_STORAGE_UNUSABLE: it cannot
 * be written; RSL_INVALID_OPTION: there is no log of one group.
 */
export async function lockLog(directory: string): Promise<LockedLog> {
  if (!fs.existsSync(identityFile(directory))) throw noLog(directory);
  const lock = await lockDirectory(directory).catch((error: unknown) => {
    throw toStorageError(directory, error);
  });
  try {
    const identity = identityOf(directory);
    return {
      // These fields in this order, for the checksum is that of the text.
      abandon: ({ digest, slot, where }) =>
        replaceIdentity(directory, { ...identity, successor: { slot, digest, where } }),
      release: () => lock.release(),
    };
  } catch (error) {
    await lock.release();
    throw error;
  }
}

function identityOf(directory: string): StoreIdentity {
  const identity = parseIdentity(fs.readFileSync(identityFile(directory), 'utf8'));
  if (identity === undefined || identity.format !== formatVersion) throw noLog(directory);
  if (identity.group === sharedIdentity.group && identity.replica === sharedIdentity.self) {
    const what = `${directory} is the log of many groups, which are not given up together`;
    throw new InvalidOptionError('directory', what);
  }
  return identity;
}

const noLog = (directory: string): InvalidOptionError => {
  const what = `there is no log in ${directory} that can be opened here`;
  return new InvalidOptionError('directory', `${what}; give the directory that the log was given`);
};

/** By one rename, as when the store is renewed. */
function replaceIdentity(directory: string, identity: StoreIdentity): void {
  const files = createFileSystem('durable');
  const draft = draftFile(directory, 0);
  try {
    runTask(files, { kind: 'write', file: draft, bytes: serializeIdentity(identity) });
    runTask(files, { kind: 'rename', from: draft, to: identityFile(directory) });
  } catch (error) {
    throw toStorageError(directory, error);
  }
}
