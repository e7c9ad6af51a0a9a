/** Writes the small files in which a node records its settings. */
import fs from 'node:fs';
import { dirname } from 'node:path';

/** Creates or replaces `file` atomically and durably. */
export function replaceFile(file: string, text: string): void {
  fs.writeFileSync(`${file}.new`, text, { flush: true, mode: 0o600 });
  fs.renameSync(`${file}.new`, file);
  if (process.platform === 'win32') return; // Windows cannot sync a directory.
  const fd = fs.openSync(dirname(file), 'r');
  try {
    fs.fsyncSync(fd);
  } finally {
    fs.closeSync(fd);
  }
}
