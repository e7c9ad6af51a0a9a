/** Locates the fixtures. `releases/` has a numbered folder per release, which never changes. */
import fs from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const releasesFolder = fileURLToPath(new URL('releases', import.meta.url));

/** The releases that have fixtures, oldest first. */
export const listReleases = (): string[] =>
  fs.readdirSync(releasesFolder).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));

export const fixtureFile = (release: string, name: string): string =>
  join(releasesFolder, release, `${name}.json.gz`);

/**
 * Each data directory receives its commands twice: in the phase `snapshot`, which then exists only
 * in a snapshot, and in the phase `log`, which exists only in the log. A backup has the first.
 */
export const phases = ['snapshot', 'log'] as const;
export type Phase = (typeof phases)[number];
