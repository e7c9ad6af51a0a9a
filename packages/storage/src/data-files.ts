/** Helpers for the files in a data directory: creating them, and checking whose they are. */
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { RslError } from '@rsl/core';
import { syncDirectorySync } from '@rsl/platform';
import { isOutOfSpace } from './out-of-space.ts';

/** Creates `directory` and its missing parents durably. The path must be absolute. */
export function createDirectory(directory: string): void {
  if (fs.existsSync(directory)) return;
  createDirectory(dirname(directory));
  fs.mkdirSync(directory, { recursive: true, mode: 0o700 });
  syncDirectorySync(dirname(directory));
}

/** Turns an exception of `work` into RSL_STORAGE_UNUSABLE. `action` follows the word "cannot". */
export function withStorageErrors<T>(action: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    const denied = toAccessError(cause);
    if (denied !== undefined) throw denied;
    const advice = isOutOfSpace(cause)
      ? 'the disk is full; free up space, then restart'
      : 'check the directory and the disk';
    const message = `cannot ${action} (${String(cause)}); ${advice}`;
    throw new RslError('RSL_STORAGE_UNUSABLE', message, { cause });
  }
}

const { R_OK, W_OK, X_OK } = fs.constants;

/**
 * Returns RSL_STORAGE_UNUSABLE with the command that gives this process access, or undefined unless
 * `cause` is a denied system call. The command covers all of `root`, if that holds the file.
 */
export function toAccessError(cause: unknown, root?: string): RslError | undefined {
  const { code, path } = Object(cause) as NodeJS.ErrnoException;
  const user = process.geteuid?.();
  if (code !== 'EACCES' || path === undefined || user === undefined) return undefined;
  let found = path;
  while (!fs.existsSync(found) && dirname(found) !== found) found = dirname(found);
  const { uid } = fs.statSync(found);
  const isInRoot = root !== undefined && join(found, '/').startsWith(join(root, '/'));
  const target = JSON.stringify(isInRoot ? root : found);
  // Never advise to take over a parent, such as /var/lib.
  const isParent = !isInRoot && found !== path;
  const owner = uid === 0 ? 'root' : `user ${uid}`;
  const takeOver = !isParent
    ? `run \`chown -R ${user} ${target}\` as root`
    : `give user ${user} access to it, or use another path`;
  const message =
    uid === user
      ? `permission denied for ${found}; run \`chmod -R u+rwX ${JSON.stringify(found)}\``
      : `permission denied: ${found} belongs to ${owner}, but this process runs as user ${user}; ` +
        `run it as ${owner}, or ${takeOver}`;
  return new RslError('RSL_STORAGE_UNUSABLE', message, { cause });
}

/** Throws the error of `toAccessError` if access is denied, and ignores all other problems. */
export function checkAccess(path: string, mode: number, root = path): void {
  try {
    fs.accessSync(path, mode);
  } catch (cause) {
    const denied = toAccessError(cause, root);
    if (denied !== undefined) throw denied;
  }
}

/**
 * Checks that this process may change `directory`, and the files in it that `isOwn` accepts. A file
 * that root has left would otherwise fail only once it is needed, which can be days later.
 */
export function checkFilesAccess(
  directory: string,
  isOwn: (name: string) => boolean,
  root = directory,
): void {
  let names: string[];
  try {
    names = fs.readdirSync(directory);
  } catch (cause) {
    const denied = toAccessError(cause, root);
    if (denied !== undefined) throw denied;
    return; // The caller creates the directory, or meets the same error.
  }
  checkAccess(directory, R_OK | W_OK | X_OK, root);
  // A complete snapshot is never written again.
  for (const name of names.filter(isOwn))
    checkAccess(join(directory, name), name.endsWith('.snapshot') ? R_OK : R_OK | W_OK, root);
}

/**
 * True if `file` exists, and its first 64 bytes do not match `ownStart`. A file that is empty or
 * starts with zeros is not foreign, because a crash can leave any new file like that.
 */
export function isForeignFile(file: string, ownStart: RegExp): boolean {
  if (!fs.existsSync(file)) return false;
  return withStorageErrors(`read ${file}`, () => {
    if (!fs.statSync(file).isFile()) return true;
    const fd = fs.openSync(file, 'r');
    try {
      const start = Buffer.alloc(64);
      const length = fs.readSync(fd, start, 0, start.length, 0);
      if (start.every((byte) => byte === 0)) return false;
      return !ownStart.test(start.toString('latin1', 0, length));
    } finally {
      fs.closeSync(fd);
    }
  });
}

export const foreignFileError = (path: string): RslError =>
  new RslError(
    'RSL_WRONG_STORE',
    `${path} was not written by RSL, which would change or delete files there; use a new ` +
      'directory, or move that file away',
  );
