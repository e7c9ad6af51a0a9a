/** Writes a small file atomically, so that a reloading server never reads a partial file. */
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { removeFileSync, retryIfOpenSync } from '@rsl/platform';

/**
 * Creates or replaces the file, with permissions `mode`. If `path` is a symbolic link, replaces its
 * target. When run as root, keeps the existing file's owner, so that the server can still read it.
 */
export function replaceFile(path: string, content: string, mode: number): void {
  const previous = fs.statSync(path, { throwIfNoEntry: false });
  const target = previous === undefined ? path : fs.realpathSync(path);
  const temporary = `${target}.${randomUUID()}.tmp`;
  try {
    fs.writeFileSync(temporary, content, { flag: 'wx', flush: true, mode });
    if (previous !== undefined && process.getuid?.() === 0) {
      fs.chownSync(temporary, previous.uid, previous.gid);
    }
    retryIfOpenSync(() => fs.renameSync(temporary, target));
  } finally {
    removeFileSync(temporary);
  }
}
