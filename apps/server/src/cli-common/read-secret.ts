/** Reads files with secrets. A secret is never an argument, since `ps` shows those to everyone. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { InvalidOptionError } from '@rsl/core';
import { formatBytes } from './format.ts';

/** The contents of these files cannot be told from a path. */
const bareSecretOptions = new Set(['--password-file', '--shared-key-file']);

const fileBytesMax = 16 * 1024 * 1024;
const chunkBytes = 4_096;

let pipesRead = 0;

/** Whether an option has named a pipe or a device, whose contents cannot be read a second time. */
export const hasReadPipe = (): boolean => pipesRead > 0;

/** Throws RSL_INVALID_OPTION, naming `option`, if the file cannot be read or is too large. */
export function readOptionFile(option: string, path: string, bytesMax = fileBytesMax): string {
  let bytes: Buffer;
  try {
    bytes = readUpTo(path, bytesMax + 1);
  } catch (error) {
    // The "path" may be the secret itself, which Node's error quotes too.
    if (bareSecretOptions.has(option) || /-----BEGIN|\$scrypt\$|\n/.test(path)) {
      const problem = `cannot read the file (${(error as NodeJS.ErrnoException).code})`;
      throw new InvalidOptionError(option, `${problem}; pass its path, not its contents`);
    }
    const reason = error instanceof Error ? error.message : String(error);
    throw new InvalidOptionError(option, `cannot read ${path}: ${reason}`, { cause: error });
  }
  if (bytes.length <= bytesMax) return bytes.toString();
  throw new InvalidOptionError(option, `${path} exceeds ${formatBytes(bytesMax)}; check the path`);
}

function readUpTo(path: string, bytesMax: number): Buffer {
  const descriptor = openSync(path, 'r');
  try {
    // Without `bigint`, the stat of a pipe makes Node's next import ignore symbolic links.
    if (!fstatSync(descriptor, { bigint: true }).isFile()) pipesRead++;
    const chunks: Buffer[] = [];
    for (let bytesLeft = bytesMax; bytesLeft > 0; ) {
      const chunk = Buffer.allocUnsafe(Math.min(bytesLeft, chunkBytes));
      const length = readSync(descriptor, chunk);
      if (length === 0) break;
      chunks.push(chunk.subarray(0, length));
      bytesLeft -= length;
    }
    return Buffer.concat(chunks);
  } finally {
    closeSync(descriptor);
  }
}

/** Removes the line break that an editor or `echo` appends to a password. */
export const trimLineEnd = (text: string): string => text.replace(/\r?\n$/, '');

export const readPasswordFile = (path: string): string =>
  trimLineEnd(readOptionFile('--password-file', path));
