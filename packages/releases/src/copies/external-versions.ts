/** Finds the installed versions of the packages that a copy of a release leaves out. */
import { createRequire } from 'node:module';
import { basename, dirname, join, resolve } from 'node:path';
import { packageNameOf, readManifest } from './bundle/sources.ts';
import { type Copy, parseRequest } from './copy.ts';

/**
 * Returns sorted texts such as `sharp 0.33.1`, which do not depend on where or how the packages are
 * installed. `file` is the machine's module, and `external` the option of `defineMachine`.
 */
export function listExternalVersions(
  requests: Copy['requests'],
  file: string,
  external: readonly string[],
): string[] {
  const versions = new Set<string>();
  for (const [request, folder] of Object.entries(requests)) {
    const { specifier } = parseRequest(request) ?? {};
    if (specifier === undefined) continue;
    const importer = resolve(dirname(file), folder, basename(file));
    // A name from `imports` in package.json may stand for any of the external packages.
    const names = external.filter(
      (name) => specifier[0] === '#' || name === packageNameOf(specifier),
    );
    for (const name of names) {
      const version = findVersion(name, importer);
      if (version !== undefined) versions.add(`${name} ${version}`);
    }
  }
  return [...versions].toSorted();
}

function findVersion(name: string, importer: string): string | undefined {
  for (const folder of candidateFolders(name, importer)) {
    const { name: found, version } = readManifest(folder);
    if (typeof found === 'string' && typeof version === 'string') return version;
  }
  return undefined;
}

/** Looks in node_modules first, because `exports` may hide all of a package from `require`. */
function* candidateFolders(name: string, importer: string): Generator<string> {
  const require = createRequire(importer);
  for (const modules of require.resolve.paths(name) ?? []) yield join(modules, name);
  let path: string;
  try {
    path = require.resolve(name); // Yarn's Plug'n'Play has no node_modules.
  } catch {
    return;
  }
  for (; dirname(path) !== path; path = dirname(path)) yield dirname(path);
}
