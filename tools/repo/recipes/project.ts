/** Writes the project of a recipe. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { npmNameOf, packages, root } from '../packages/tarballs.ts';
import { dependenciesOf, readManifest } from '../publishing/workspace.ts';
import type { Recipe } from './recipe.ts';

/**
 * Returns the folders of the named packages, and of those of ours that they depend on. npm would
 * look for the latter in the registry.
 */
export function findNeededPackages(names: readonly string[]): string[] {
  const needed = new Set(names);
  for (const name of needed) {
    const folder = packages.find((one) => npmNameOf(one) === name);
    if (folder === undefined)
      throw new Error(`${name} is not a published package; use a name such as @rsl/node`);
    const dependencies = dependenciesOf(readManifest(join(root, 'packages', folder)));
    for (const other of Object.keys(dependencies)) if (other.startsWith('@rsl/')) needed.add(other);
  }
  return packages.filter((folder) => needed.has(npmNameOf(folder)));
}

/** `tarballs` maps the names of packages to paths. */
export function writeProject(
  folder: string,
  recipe: Recipe,
  tarballs: ReadonlyMap<string, string>,
): void {
  const ours = findNeededPackages(recipe.packages).map(npmNameOf);
  const manifest = {
    ...JSON.parse(recipe.files['package.json'] ?? '{ "type": "module" }'),
    dependencies: Object.fromEntries([
      ...ours.map((name) => [name, `file:${tarballs.get(name)}`]),
      ...recipe.dependencies.map(splitVersion),
    ]),
  };
  const files = { ...recipe.files, 'package.json': JSON.stringify(manifest, undefined, 2) };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

function splitVersion(dependency: string): string[] {
  const match = /^(.+)@(\d+\.\d+\.\d+)$/.exec(dependency);
  if (match === null) throw new Error(`expected name@exact-version, got ${dependency}`);
  return match.slice(1);
}
