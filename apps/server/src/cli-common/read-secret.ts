/** Reads files with secrets. A secret is never an argument, since `ps` shows those to everyone. */
import { readFileSync } from 'node:fs';
import { InvalidOptionError } from '@rsl/core';

/** The contents of these files cannot be told from a path. */
const bareSecretOptions = new Set(['--password-file', '--shared-key-file']);

/** Throws RSL_INVALID_OPTION, naming `option`, if the file cannot be read. */
export function readOptionFile(option: string, path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    // The "path" may be the secret itself, which Node's error quotes too.
    if (bareSecretOptions.has(option) || /-----BEGIN|\$scrypt\$|\n/.test(path)) {
      const problem = `cannot read the file (${(error as NodeJS.ErrnoException).code})`;
      throw new InvalidOptionError(option, `${problem}; pass its path, not its contents`);
    }
    const reason = error instanceof Error ? error.message : String(error);
    throw new InvalidOptionError(option, `cannot read ${path}: ${reason}`, { cause: error });
  }
}

/** Removes the line break that an editor or `echo` appends to a password. */
export const trimLineEnd = (text: string): string => text.replace(/\r?\n$/, '');

export const readPasswordFile = (path: string): string =>
  trimLineEnd(readOptionFile('--password-file', path));
