/** Says which code a replay of an archive may run, and explains why a release is lacking. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { InvalidOptionError, isRslError } from '@rsl/core';
import type { Archive } from '@rsl/snapshot/archive';
import type { CodeSource } from './load-machine.ts';

const serverAdvice = 'For an archive of the Redis server, run this subcommand with rsl-server';

/** Anyone who can write to an archive can put code there, so it runs only with `releases`. */
export function archiveCodeOf(archive: Archive, releases: string | undefined): CodeSource {
  const own = archive.releasesDirectory;
  async function noCodeError(): Promise<Error> {
    if (releases === undefined) {
      const advice = `pass --releases ${own} if you trust the code there, or else --machine`;
      return new InvalidOptionError(
        '--releases',
        `a replay needs code; ${advice}. ${serverAdvice}`,
      );
    }
    const { damage } = await archive.status({ quick: true });
    const found = damage.filter(({ file }) => resolve(file, '..') === resolve(releases));
    const reason = found[0]?.message ?? `pass --machine. ${serverAdvice}`;
    return new InvalidOptionError('--releases', `${releases} has no intact release; ${reason}`);
  }
  if (releases !== undefined && resolve(releases) !== resolve(own) && !existsSync(releases))
    throw new InvalidOptionError('--releases', `${releases} does not exist`);
  return { releases, noCodeError };
}

/** Replaces the advice of RSL_RELEASE_MISSING, which is meant for a member. */
export function explainMissingRelease(
  error: unknown,
  archive: Archive,
  releases?: string,
): unknown {
  if (!isRslError(error, 'RSL_RELEASE_MISSING')) return error;
  const id = /needs release (\w+)/.exec(error.message)?.[1];
  if (id === undefined) return error;
  const force = 'To run the code of --machine in its place, add --use-machine';
  error.message =
    releases === undefined
      ? `the archive needs release ${id}, which is not the code of --machine; pass --releases ` +
        `${archive.releasesDirectory}. ${force}`
      : `${join(releases, `${id}.json`)} is missing or corrupt, but the archive needs that ` +
        `release; copy the file from another copy of the archive, or from a member. ${force}`;
  return error;
}
