/** Copies third-party packages out of the workspace, so that they have the locked versions. */
import { cpSync, existsSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { dependenciesOf, readManifest } from '../publishing/workspace.ts';

/** The folder of a package in the workspace, and that of its copy. */
export interface CopiedPackage {
  readonly source: string;
  readonly copy: string;
}

/**
 * Copies all that `packages` need, directly or indirectly, to the node_modules of `folder`. If that
 * has another version of a dependency, the copy goes into the node_modules of its dependent.
 */
export function copyDependencies(packages: readonly CopiedPackage[], folder: string): void {
  const queue = [...packages];
  for (const dependent of queue) {
    const manifest = readManifest(dependent.source);
    const { optionalDependencies, peerDependenciesMeta } = manifest;
    const ranges = { ...dependenciesOf(manifest), ...optionalDependencies };
    for (const [name, range] of Object.entries(ranges)) {
      if (range.startsWith('workspace:') || peerDependenciesMeta?.[name]?.optional) continue;
      const source = findPackage(name, dependent.source);
      // Such as the binaries of esbuild for other platforms.
      if (source === undefined && optionalDependencies?.[name] !== undefined) continue;
      if (source === undefined) throw new Error(`${dependent.source} lacks the package ${name}`);
      const visible = findPackage(name, dependent.copy, realpathSync(folder));
      if (visible !== undefined && versionOf(visible) === versionOf(source)) continue;
      const copy = join(visible === undefined ? folder : dependent.copy, 'node_modules', name);
      cpSync(source, copy, { recursive: true, dereference: true });
      queue.push({ source, copy });
    }
  }
}

const versionOf = (folder: string): string => readManifest(folder).version;

/** Returns the real folder of the package that code in `from` gets, if that is below `within`. */
function findPackage(name: string, from: string, within = ''): string | undefined {
  // The slash keeps a package with the name of one of Node's modules apart from that module.
  const parents = createRequire(join(from, 'package.json')).resolve.paths(`${name}/`) ?? [];
  const path = parents.map((parent) => join(parent, name)).find((one) => existsSync(one));
  const real = path === undefined ? undefined : realpathSync(path);
  return real?.startsWith(within) === true ? real : undefined;
}
