/** Converts file system errors and unknown thrown values to the library's error types. */
import { RslError } from '@rsl/core';
import { isOutOfSpace } from '@rsl/storage';
import { toAccessError } from '@rsl/storage/data-files';

/** Wraps a failed system call in an RslError. Returns any other error unchanged. */
export function toStorageError(file: string, cause: unknown): unknown {
  const { code, message } = cause as NodeJS.ErrnoException;
  // RSL_ codes come from this library and ERR_ codes from Node itself, not from a system call.
  if (code === undefined || code.startsWith('RSL_') || code.startsWith('ERR_')) return cause;
  if (isOutOfSpace(cause)) {
    const problem = `${file}: the disk is full; existing snapshots are intact`;
    return new RslError('RSL_STORAGE_FULL', problem, { cause });
  }
  const failure = new RslError('RSL_STORAGE_FAILED', `${file}: ${message}`, { cause });
  return toAccessError(cause, file) ?? failure;
}

export async function withStorageErrors<T>(file: string, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    throw toStorageError(file, error);
  }
}

export const toError = (cause: unknown): Error =>
  cause instanceof Error ? cause : new Error(String(cause));

/** Returns the code of an `RslError`, or RSL_INTERNAL for any other value. */
export const errorCodeOf = (cause: unknown): string =>
  cause instanceof RslError ? cause.code : 'RSL_INTERNAL';
