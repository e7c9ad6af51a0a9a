/** Reads files with secrets. A secret is never an argument, since `ps` shows those to everyone. */
import { readFileSync } from 'node:fs';
import { InvalidOptionError } from '@rsl/core';

/** Throws RSL_INVALID_OPTION, naming `option`, if the file cannot be read. */
export function readOptionFile(option: string, path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new InvalidOptionError(option, `cannot read ${path}: ${reason}`, { cause: error });
  }
}

/** Removes the line break that an editor or `echo` appends to a password. */
export const trimLineEnd = (text: string): string => text.replace(/\r?\n$/, '');

export const readPasswordFile = (path: string): string =>
  trimLineEnd(readOptionFile('--password-file', path));
