/**
 * Reads secrets from files. Secrets are never passed as command-line arguments, because `ps` shows
 * arguments to every user.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { InvalidOptionError } from '@rsl/core';
import { decodeText, messageOf } from '@rsl/core/protocol';
import { readVariable } from '../settings/variables.ts';
import { formatBytes } from './format.ts';
import { printToStderr, programName } from './output.ts';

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
 * read, is too large, or is not UTF-8 text.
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
  if (bytes.length <= bytesMax) return decodeText(option, bytes);
  throw new InvalidOptionError(option, `${path} exceeds ${formatBytes(bytesMax)}; check the path`);
}

function readUpTo(path: string, bytesMax: number): Buffer {
  const descriptor = openSync(path, 'r');
  try {
    // `bigint: true` avoids a Node bug: without it, an `fstat` of a pipe stops the next `import`
    // from resolving symbolic links.
    if (!fstatSync(descriptor, { bigint: true }).isFile()) pipesRead++;
    const chunks: Buffer[] = [];
    for (let bytesLeft = bytesMax; bytesLeft > 0;) {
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

/** Returns the only line of `text` that is not blank, or '' if there is none. */
export function parsePassword(option: string, text: string): string {
  const [password = '', ...others] = text.split('\n').filter((line) => line.trim() !== '');
  if (others.length === 0) return password;
  throw new InvalidOptionError(option, 'has line breaks within its text; keep only the password');
}

export const readPasswordFile = (path: string): string =>
  parsePassword('--password-file', readOptionFile('--password-file', path));

/** Describes characters that may belong to `password`, but that cmd.exe's `echo` also adds. */
export function findPasswordDoubt(password: string): string | undefined {
  if (password !== password.trim()) return 'the password starts or ends with white space';
  return /^(["']).*\1$/.test(password) ? 'the password is enclosed in quotes' : undefined;
}

let hasPrintedDoubt = false;

/** Returns the password in `file`, or else in RSL_PASSWORD. Returns '' if there is none. */
export function readLoginPassword(file: string | undefined): string {
  const variable = 'RSL_PASSWORD';
  const password =
    file === undefined
      ? parsePassword(variable, decodeText(variable, readVariable(variable) ?? ''))
      : readPasswordFile(file);
  // `rsl users add` refuses such a password, but `hashPassword` does not.
  const doubt = findPasswordDoubt(password);
  if (doubt !== undefined && !hasPrintedDoubt) {
    printToStderr(`${programName}: ${doubt}; if the login fails, remove that`);
    hasPrintedDoubt = true;
  }
  return password;
}
