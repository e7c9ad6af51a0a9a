/**
 * A directory survives a power loss only if its parent was synced, and so on upwards. That is not
 * implied by its existence: whoever created it may have crashed before the sync, or skipped it, as
 * `mkdir -p` does.
 */
import fs from 'node:fs';
import path from 'node:path';

/**
 * Returns the directories to sync so that `directory`, which must exist, is durable. If its path
 * has a symbolic link, these are the ancestors of both the link and its target.
 */
export function ancestorsOf(directory: string): string[] {
  const paths = [path.resolve(directory)];
  try {
    paths.push(fs.realpathSync(directory));
  } catch (error) {
    ignoreUnsyncable(error);
  }
  return [...new Set(paths.flatMap(parentsOf))];
}

function parentsOf(absolute: string): string[] {
  const parent = path.dirname(absolute);
  return parent === absolute ? [] : [parent, ...parentsOf(parent)];
}

/**
 * This user may be unable to open an ancestor, Windows may report it as in use by another program,
 * or its file system may have nothing to sync.
 */
const unsyncableCodes = new Set([
  'EACCES',
  'EBUSY',
  'EINVAL',
  'ENOTSUP',
  'EPERM',
  'EROFS',
  'ERR_ACCESS_DENIED',
]);

/** Rethrows the error of an ancestor's sync, unless that directory can never be synced. */
export function ignoreUnsyncable(error: unknown): void {
  if (!unsyncableCodes.has((error as NodeJS.ErrnoException).code ?? '')) throw error;
}
