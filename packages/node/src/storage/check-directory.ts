/**
 * Refuses a data directory that a node or a host must not use, before anything in it is changed.
 * The directory may hold the application's own files too, so only the names that RSL uses count.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { RslError } from '@rsl/core';
import {
  checkFilesAccess,
  foreignFileError,
  isForeignFile,
  withStorageErrors,
} from '@rsl/storage/data-files';
import { readLocation } from './log-location.ts';

const checkedJsonStart = /^\{"format":/;
const ownFile = /^(address\.json|log-location|local-node|recent-outcomes|executing-slot)(\.new)?$/;

/** The names that each subdirectory may hold, and how such a file begins. */
const subdirectories = {
  log: { name: /^(\d+\.log|(spare|draft)-\d+|end\.[01]|unsynced)$/, start: /^/ },
  snapshots: { name: /^(\d+\.snapshot|draft-\d+|copy-.+|condemned)$/, start: /^RSLSNAP/ },
  releases: { name: /^[0-9a-f]{16}\.json(\.new)?$/, start: checkedJsonStart },
};

export type Subdirectory = keyof typeof subdirectories;

/**
 * Throws RSL_STORAGE_UNUSABLE if this process may not use a node's files, as after a run as root.
 * `used` lists the subdirectories that the node keeps in `dataDir`.
 */
export function checkNodeAccess(dataDir: string, used: readonly Subdirectory[]): void {
  checkFilesAccess(dataDir, (name) => ownFile.test(name));
  for (const name of used) {
    const { name: ownName } = subdirectories[name];
    const isOwn = (file: string): boolean => ownName.test(file) || /^lock\.\d+$/.test(file);
    checkFilesAccess(join(dataDir, name), isOwn, dataDir);
  }
}

/** Throws RSL_WRONG_STORE if no node has run in `dataDir`, and other files are in a node's way. */
export function checkNoForeignFiles(dataDir: string, used: readonly Subdirectory[]): void {
  if (readLocation(dataDir) !== undefined) return;
  const address = join(dataDir, 'address.json');
  if (isForeignFile(address, checkedJsonStart)) throw foreignFileError(address);
  for (const name of used) checkSubdirectory(dataDir, name);
}

/** Both checks, for a snapshot directory that the user has chosen. It may hold other files too. */
export function checkSnapshotDirectory(directory: string, dataDir: string): void {
  const { name: ownName, start } = subdirectories.snapshots;
  checkFilesAccess(directory, (name) => ownName.test(name) || /^lock\.\d+$/.test(name));
  if (readLocation(dataDir) !== undefined) return;
  const usedName = /^(\d{16}\.snapshot|draft-\d+|condemned)$/;
  const files = listEntries(directory).filter((name) => usedName.test(name));
  const foreign = files.find((name) => isForeignFile(join(directory, name), start));
  if (foreign !== undefined) throw foreignFileError(join(directory, foreign));
}

/** Throws like the two checks of a node, and also if `dataDir` belongs to a single node. */
export function checkHostDirectory(dataDir: string): void {
  const groups = join(dataDir, 'groups');
  checkFilesAccess(dataDir, (name) => name === 'groups' || ownFile.test(name));
  checkFilesAccess(join(dataDir, 'log'), (name) => name === 'identity', dataDir);
  // The log detects a single node too, but only if that node keeps its log in `dataDir`.
  if (['snapshots', 'log-location'].some((name) => fs.existsSync(join(dataDir, name))))
    throw singleNodeError(dataDir);
  if (readLocation(dataDir) !== undefined) return;
  checkSubdirectory(dataDir, 'log');
  // Before the first start, only a restore can have made a group.
  for (const path of listEntries(groups).map((name) => join(groups, name))) {
    const names = listEntries(path);
    // The host deletes such a directory as it starts.
    const isTemporary = /\.(restoring|deleting)$/.test(path);
    const hasOtherFiles = names.some((name) => name !== 'snapshots');
    if (!isDirectory(path) || (hasOtherFiles && (isTemporary || !names.includes('snapshots'))))
      throw foreignFileError(path);
    checkSubdirectory(path, 'snapshots');
  }
}

const singleNodeError = (dataDir: string): RslError =>
  new RslError(
    'RSL_WRONG_STORE',
    `${dataDir} belongs to a single node; open it with startNode, or give the host another ` +
      'directory. To move the group to a host, stop its clients, call node.backup(), and pass ' +
      'that backup to host.restoreBackup()',
  );

function checkSubdirectory(parent: string, subdirectory: Subdirectory): void {
  const { name: ownName, start } = subdirectories[subdirectory];
  const directory = join(parent, subdirectory);
  for (const name of listEntries(directory)) {
    const path = join(directory, name);
    if (subdirectory === 'snapshots' && name === 'diverged') continue;
    if (!ownName.test(name) || isForeignFile(path, start)) throw foreignFileError(path);
  }
}

const isDirectory = (path: string): boolean =>
  fs.existsSync(path) && fs.statSync(path).isDirectory();

/** Omits locks, and what a file system or a file manager leaves in any directory. */
function listEntries(directory: string): string[] {
  const list = (): string[] => (isDirectory(directory) ? fs.readdirSync(directory) : []);
  const names = withStorageErrors(`read ${directory}`, list);
  return names.filter((name) => !/^(\.|lock\.|lost\+found$)/.test(name));
}
