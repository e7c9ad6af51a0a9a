/** Publishes tarballs with npm, which supplies the login, one-time passwords and provenance. */
import { execFile, spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import type { Tarball } from './pack.ts';
import { ReleaseError } from './workspace.ts';

export const isLoopback = (registry: string): boolean =>
  /^(localhost|127(\.\d+){3}|\[::1\])$/.test(new URL(registry).hostname);

/** A registry that an .npmrc file sets for the scope would override `--registry`. */
export const registryFlags = (url: string): string[] => [
  `--registry=${url}`,
  `--@rsl:registry=${url}`,
];

/** Returns the tarballs whose versions the registry lacks, in the same order. */
export async function findUnpublished(
  tarballs: readonly Tarball[],
  registry: string,
): Promise<Tarball[]> {
  const published = await Promise.all(tarballs.map((tarball) => isPublished(tarball, registry)));
  return tarballs.filter((_, i) => !published[i]);
}

function isPublished({ name, version, path }: Tarball, registry: string): Promise<boolean> {
  const args = ['view', `${name}@${version}`, 'version', '--json', ...registryFlags(registry)];
  return new Promise((resolve, reject) => {
    execFile('npm', args, { cwd: dirname(path) }, (error, stdout) => {
      if (error === null) resolve(stdout.includes(version));
      else if (stdout.includes('"E404"')) resolve(false);
      else reject(new ReleaseError(`Cannot look up ${name} in ${registry}: ${error.message}`));
    });
  });
}

/** Stops at the first failure, so that no package is published before its dependencies. */
export function publish(tarballs: readonly Tarball[], registry: string): void {
  for (const [i, { name, version, path }] of tarballs.entries()) {
    const flags = ['--access=public', '--loglevel=warn', ...registryFlags(registry)];
    const options = { cwd: dirname(path), stdio: 'inherit' } as const;
    if (spawnSync('npm', ['publish', path, ...flags], options).status === 0) continue;
    throw new ReleaseError(
      `Publishing ${name}@${version} failed after ${i} of ${tarballs.length} packages. ` +
        'Fix the error above and repeat the command; it skips the published versions.',
    );
  }
}
