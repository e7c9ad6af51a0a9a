/** Helpers for the small files in a data directory, such as settings and copies of releases. */
import fs from 'node:fs';
import { dirname } from 'node:path';
import { RslError } from '@rsl/core';
import { syncDirectorySync } from '@rsl/platform';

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
    const message = `cannot ${action} (${String(cause)}); check the directory and the disk`;
    throw new RslError('RSL_STORAGE_UNUSABLE', message, { cause });
  }
}
