/** Gives an offline tool a folder for a state on disk, also where the root is read-only. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RslError } from '@rsl/core';

/**
 * Calls `use` with a function that creates the folder, and afterwards deletes the folder. It is in
 * the system's temporary folder, or else in the first of `fallbacks` that is writable.
 */
export async function withScratchFolder<T>(
  fallbacks: readonly string[],
  use: (getScratch: () => string) => Promise<T>,
): Promise<T> {
  let scratch: string | undefined;
  try {
    return await use(() => (scratch ??= createFolderIn([tmpdir(), ...fallbacks])));
  } finally {
    if (scratch !== undefined) rmSync(scratch, { recursive: true, force: true });
  }
}

function createFolderIn(parents: readonly string[]): string {
  let cause: unknown;
  for (const parent of parents) {
    try {
      return mkdtempSync(join(parent, 'rsl-scratch-'));
    } catch (error) {
      cause = error;
    }
  }
  const problem = `cannot create a scratch folder in ${parents.join(' or ')}`;
  const advice = 'set TMPDIR to a writable folder that has room for the state';
  throw new RslError('RSL_STORAGE_UNUSABLE', `${problem}; ${advice}`, { cause });
}
