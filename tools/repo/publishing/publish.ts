/** Publishes tarballs with npm, which supplies the login, one-time passwords and provenance. */
import { execFile, spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import type { Tarball } from './pack.ts';
import { listPackages, type Manifest, PublishError, type WorkspacePackage } from './workspace.ts';

export const isLoopback = (registry: string): boolean =>
  /^(localhost|127(\.\d+){3}|\[::1\])$/.test(new URL(registry).hostname);

/** Returns the packages of `root` whose versions the registry lacks, in dependency order. */
export async function findUnpublished(root: string, registry: string): Promise<WorkspacePackage[]> {
  const packages = listPackages(root);
  const published = await Promise.all(
    packages.map(({ manifest }) => isPublished(manifest, registry, root)),
  );
  return packages.filter((_, i) => !published[i]);
}

/** Asks with pnpm, which reads the same .npmrc files as npm, and starts much faster. */
function isPublished({ name, version }: Manifest, registry: string, cwd: string): Promise<boolean> {
  // A registry that an .npmrc file sets for the scope would override `--registry`.
  const flags = ['--json', `--registry=${registry}`, `--config.@rsl:registry=${registry}`];
  const args = ['view', `${name}@${version}`, 'version', ...flags];
  return new Promise((resolve, reject) => {
    execFile('pnpm', args, { cwd }, (error, stdout) => {
      if (error === null) resolve(stdout.includes(version));
      else if (/"ERR_PNPM_(FETCH_404|PACKAGE_NOT_FOUND)"/.test(stdout)) resolve(false);
      else {
        const reason = stdout || error.message;
        reject(new PublishError(`Cannot look up ${name} in ${registry}: ${reason}`));
      }
    });
  });
}

/** Stops at the first failure, so that no package is published before its dependencies. */
export function publish(tarballs: readonly Tarball[], registry: string): void {
  const registryFlags = [`--registry=${registry}`, `--@rsl:registry=${registry}`];
  for (const [i, { name, version, path }] of tarballs.entries()) {
    const flags = ['--access=public', '--loglevel=warn', ...registryFlags];
    const options = { cwd: dirname(path), stdio: 'inherit' } as const;
    if (spawnSync('npm', ['publish', path, ...flags], options).status === 0) continue;
    throw new PublishError(
      `Publishing ${name}@${version} failed after ${i} of ${tarballs.length} packages. ` +
        'Fix the error above and repeat the command; it skips the published versions.',
    );
  }
}
