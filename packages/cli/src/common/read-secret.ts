/**
 * Reads secrets from files. Secrets are never passed as command-line arguments, because `ps` shows
 * arguments to every user.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { InvalidOptionError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import { formatBytes } from './format.ts';

/**
 * If one of these files cannot be read, the error omits the path, because the user may have passed
 * the secret itself by mistake.
 */
const optionsWithHiddenPath = new Set(['--password-file', '--shared-key-file']);

const fileBytesMax = 16 * 1024 * 1024;
const chunkBytes = 4_096;

let pipesRead = 0;

/** Whether any option's file was a pipe or a device, which cannot be read a second time. */
export const wasAnyOptionPiped = (): boolean => pipesRead > 0;

/**
 * Returns the text of the file given for `option`. Throws RSL_INVALID_OPTION if the file cannot be
 * read or is too large.
 */
export function readOptionFile(option: string, path: string, bytesMax = fileBytesMax): string {
  let bytes: Buffer;
  try {
    bytes = readUpTo(path, bytesMax + 1);
  } catch (error) {
    // The user may have passed the secret instead of a path. In that case, report neither `path`
    // nor Node's error message, which quotes `path`.
    if (optionsWithHiddenPath.has(option) || /-----BEGIN|\$scrypt|\n/.test(path)) {
      const problem = `cannot read the file (${(error as NodeJS.ErrnoException).code})`;
      throw new InvalidOptionError(option, `${problem}; pass its path, not its contents`);
    }
    throw new InvalidOptionError(option, `cannot read ${path}: ${messageOf(error)}`, {
      cause: error,
    });
  }
  if (bytes.length <= bytesMax) return bytes.toString();
  throw new InvalidOptionError(option, `${path} exceeds ${formatBytes(bytesMax)}; check the path`);
}

function readUpTo(path: string, bytesMax: number): Buffer {
  const descriptor = openSync(path, 'r');
  try {
    // `bigint: true` avoids a Node bug: without it, an `fstat` of a pipe stops the next `import`
    // from resolving symbolic links.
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
