/** Lists and checks the copies of releases in an archive, without running them. */
import { join } from 'node:path';
import type { ReleaseId, RslError } from '@rsl/core';
import { parseCheckedJson } from '@rsl/core/protocol';
import { damageError, isVanished } from './archive-errors.ts';
import { listNames, readText } from './archive-files.ts';

export const isReleaseId = (id: string): boolean => /^[0-9a-f]{16}$/.test(id);

export const releasePath = (directory: string, id: ReleaseId): string =>
  join(directory, `${id}.json`);

export const listReleases = (directory: string): ReleaseId[] =>
  listNames(directory).flatMap((name) => /^([0-9a-f]{16})\.json$/.exec(name)?.[1] ?? []);

/** Accepts every format of a copy, because only the code that runs a copy has to understand it. */
export function isIntactRelease(text: string, id: ReleaseId): boolean {
  const version = Number(/^\{"format":(\d+),/.exec(text)?.[1]);
  return parseCheckedJson(text, { file: id, version })?.['id'] === id;
}

export function findReleaseDamage(directory: string, id: ReleaseId): RslError | undefined {
  const file = releasePath(directory, id);
  const alternative = "from `releases` in a member's data directory";
  try {
    if (isIntactRelease(readText(file), id)) return undefined;
    return damageError(file, 'is truncated or corrupt, or is another release', alternative);
  } catch (error) {
    if (isVanished(error)) return damageError(file, 'is missing', alternative);
    throw error;
  }
}
