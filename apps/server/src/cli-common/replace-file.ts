/** Writes a small file atomically, so that a server that reloads it never reads half of it. */
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';

/**
 * Creates the file with `mode`. If the file exists, keeps its owner where the process may, so that
 * the server can still read a file that root has changed, and follows a symbolic link.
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
    fs.renameSync(temporary, target);
  } finally {
    fs.rmSync(temporary, { force: true });
  }
}
