/** The check that keeps a restore from mixing its files with existing data. */
import fs from 'node:fs/promises';
import { join } from 'node:path';
import { checkPath } from '@rsl/core/protocol';
import { withStorageErrors } from '../errors.ts';

/**
 * A subdirectory deeper than this counts as a file, so that a cycle of symbolic links cannot make
 * the search endless.
 */
const depthMax = 2;

/**
 * Returns the path of the first file found under `directory`, or undefined if the directory is
 * missing or has no files. Ignores empty subdirectories and `lost+found`, which appear where new
 * volumes are mounted, and the entries of `directory` itself whose name `isIgnored` accepts.
 * Rejects with RSL_STORAGE_FAILED if a directory cannot be read.
 */
export async function findExistingFile(
  directory: string,
  isIgnored?: (name: string) => boolean,
): Promise<string | undefined> {
  checkPath('directory', directory);
  return withStorageErrors(directory, () => findIn(directory, depthMax, isIgnored));
}

async function findIn(
  directory: string,
  levelsLeft: number,
  isIgnored?: (name: string) => boolean,
): Promise<string | undefined> {
  const names = await fs.readdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return [];
    throw error;
  });
  for (const name of names) {
    if (name === 'lost+found' || isIgnored?.(name) === true) continue;
    const path = join(directory, name);
    const stats = await fs.stat(path).catch(() => undefined);
    const found =
      levelsLeft > 0 && stats?.isDirectory() === true ? await findIn(path, levelsLeft - 1) : path;
    if (found !== undefined) return found;
  }
  return undefined;
}
