/**
 * Fills dist/git, which is all that an install from a git URL keeps of the repository.
 *
 * A git URL names a single package, the root. So dist/git/node_modules holds every library, and the
 * root's package.json depends on each by its path there, which makes npm link them all into the
 * user's node_modules. The dependencies are optional because pnpm cannot follow such paths.
 */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import {
  npmNameOf,
  packTarballs,
  smallPackages,
  root,
  run,
  withTempDir,
} from '../packages/tarballs.ts';
import { readManifest } from '../publishing/workspace.ts';
import { copyDependencies } from './copy-dependencies.ts';

const folder = join(root, 'dist/git');
rmSync(folder, { recursive: true, force: true });

await withTempDir('git-install', (temp) => {
  for (const [name, tarball] of packTarballs(temp)) unpack(tarball, pathOf(name));
});
// Users of SQLite install its driver themselves, so that nobody else downloads its binaries.
const sources = smallPackages.map((name) => ({
  source: join(root, 'packages', name),
  copy: pathOf(npmNameOf(name)),
}));
copyDependencies(sources, folder);

function pathOf(name: string): string {
  return join(folder, 'node_modules', name);
}

function unpack(tarball: string, target: string): void {
  mkdirSync(target, { recursive: true });
  // The tar of Git for Windows would take the drive letter of a full path for a host name.
  const file = ['--file', basename(tarball)];
  const into = ['--strip-components=1', '--directory', target.replaceAll('\\', '/')];
  run('tar', ['--extract', ...file, ...into], dirname(tarball));
  // npm would run the scripts of a linked package, and install its dependencies again.
  const omitted = { scripts: undefined, dependencies: undefined, devDependencies: undefined };
  const manifest = { ...readManifest(target), ...omitted };
  writeFileSync(join(target, 'package.json'), JSON.stringify(manifest, undefined, 2));
}
