/** Finds the versions of the RSL packages that this process has loaded. */
import fs from 'node:fs';
import { createRequire } from 'node:module';

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly peerDependencies?: Readonly<Record<string, string>>;
}

/**
 * Maps `@rsl/node` and each of its peers to its version. `moduleUrl` is a module of `@rsl/node`,
 * which lies two folders below the manifest in the sources and in the builds. In a bundle, the
 * result is empty, because the packages that are installed next to it may not be the bundled ones.
 */
export function readPackageVersions(moduleUrl: string): Readonly<Record<string, string>> {
  const own = tryReadManifest(() => new URL('../../package.json', moduleUrl));
  if (own?.name !== '@rsl/node') return {};
  const peers = Object.keys(own.peerDependencies ?? {}).flatMap(
    (name) => tryReadManifest(() => createRequire(moduleUrl).resolve(`${name}/package.json`)) ?? [],
  );
  return Object.fromEntries([own, ...peers].map(({ name, version }) => [name, version]));
}

function tryReadManifest(locate: () => string | URL): Manifest | undefined {
  try {
    return JSON.parse(fs.readFileSync(locate(), 'utf8')) as Manifest;
  } catch {
    return undefined;
  }
}

/** Read along with the code, because an upgrade may replace the files before the restart. */
export const packageVersions = /* @__PURE__ */ readPackageVersions(import.meta.url);
