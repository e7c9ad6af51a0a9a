/** Lists the released commits. `versions/` has the fixtures of each, which never change. */
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Each released commit, oldest first, with the `digestOf` its folder. Never change an entry. */
export const releasedDigests: ReadonlyMap<string, string> = new Map([
  ['0fd7b2993', '7a1026b40c607d67624aa6b97bfe1f365c2d33e959f1f0af50e0c7d0c41d992c'],
  ['1cecdd406', '6ed9c32d46e8f906df0dfd8a442ec9bcaf1c495a2c1b097a03f3abe68361cb9d'],
]);

/** The released commits, oldest first. Every later commit must open what they wrote. */
export const releasedCommits: readonly string[] = [...releasedDigests.keys()];

/** It wrote other formats under the numbers that 1cecdd406 defines, so its data is only read. */
export const readOnlyCommit = '0fd7b2993';

export const versionsFolder = fileURLToPath(new URL('versions', import.meta.url));

export const fixtureFile = (version: string, name: string): string =>
  join(versionsFolder, version, `${name}.json.gz`);

const sha256 = (data: string | Uint8Array): string =>
  createHash('sha256').update(data).digest('hex');

/** Hashes the names and the bytes of the files in `folder`, as `sha256sum * | sha256sum` does. */
export function digestOf(folder: string): string {
  const lineOf = (name: string): string =>
    `${sha256(fs.readFileSync(join(folder, name)))}  ${name}\n`;
  return sha256(fs.readdirSync(folder).sort().map(lineOf).join(''));
}

/**
 * Each data directory receives its commands twice: in the phase `snapshot`, which then exists only
 * in a snapshot, and in the phase `log`, which exists only in the log. A backup has the first.
 */
export const phases = ['snapshot', 'log'] as const;
export type Phase = (typeof phases)[number];
