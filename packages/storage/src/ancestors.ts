/**
 * A directory survives a power loss only if its parent was synced, and so on upwards. That is not
 * implied by its existence: whoever created it may have crashed before the sync, or skipped it, as
 * `mkdir -p` does.
 */
import fs from 'node:fs';
import path from 'node:path';
import { ignoreUnsyncable } from '@rsl/platform';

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
