/** Locates the fixtures. `versions/` has a numbered folder per RSL version, which never changes. */
import fs from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const versionsFolder = fileURLToPath(new URL('versions', import.meta.url));

/** The released commits, oldest first. Every later commit must open what they wrote. */
export const releasedCommits: readonly string[] = ['0fd7b2993', '1cecdd406'];

/** The versions that have fixtures, oldest first. */
export const listVersions = (): string[] =>
  fs.readdirSync(versionsFolder).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));

export const fixtureFile = (version: string, name: string): string =>
  join(versionsFolder, version, `${name}.json.gz`);

/**
 * Each data directory receives its commands twice: in the phase `snapshot`, which then exists only
 * in a snapshot, and in the phase `log`, which exists only in the log. A backup has the first.
 */
export const phases = ['snapshot', 'log'] as const;
export type Phase = (typeof phases)[number];
