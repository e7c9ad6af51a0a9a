/** Writes the small files in which a node records its settings. */
import fs from 'node:fs';
import { dirname } from 'node:path';
import { retryIfOpenSync, syncDirectorySync } from '@rsl/platform';

/** Creates or replaces `file` atomically and durably. */
export function replaceFile(file: string, text: string): void {
  fs.writeFileSync(`${file}.new`, text, { flush: true, mode: 0o600 });
  retryIfOpenSync(() => fs.renameSync(`${file}.new`, file));
  syncDirectorySync(dirname(file));
}
