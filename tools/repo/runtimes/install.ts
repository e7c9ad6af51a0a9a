/** Installs pinned JavaScript runtimes and other programs in a cache outside the workspace. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { run } from '../packages/tarballs.ts';

export interface Runtime {
  readonly name: 'node' | 'bun' | 'deno';
  readonly version: string;
}

/** Each runtime continues with the data of the one before, so Node comes both first and last. */
export const runtimes: readonly Runtime[] = [
  { name: 'node', version: '26.1.0' },
  { name: 'bun', version: '1.5.0' },
  { name: 'deno', version: '2.9.10' },
  { name: 'node', version: '26.10.0' },
];

const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'rsl-runtimes');

/** Returns the cache's folder `name`. Calls `fill` to create it, unless that has been done. */
export function cachedFolder(name: string, fill: (folder: string) => void): string {
  const folder = join(cache, name);
  const marker = join(folder, 'installed');
  if (existsSync(marker)) return folder;
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(cache, { recursive: true });
  fill(folder);
  writeFileSync(marker, '');
  return folder;
}

export function describeMissingMicromamba(): string | undefined {
  if (spawnSync('micromamba', ['--version']).status === 0) return undefined;
  return 'cannot find micromamba, which installs programs from conda-forge; put it on the PATH';
}

/** Installs a package of conda-forge. Returns the folder that contains its `bin`. */
export const installFromCondaForge = (name: string, version: string): string =>
  cachedFolder(`${name}-${version}`, (folder) => {
    const args = ['create', '-q', '-y', '-p', folder, '--override-channels', '-c', 'conda-forge'];
    run('micromamba', [...args, `${name}=${version}`], cache);
  });

const installFromNpm = (name: string, version: string): string =>
  cachedFolder(`${name}-${version}`, (folder) => {
    mkdirSync(folder);
    // The install script puts the executable for this platform in place.
    const manifest = { dependencies: { [name]: version }, allowScripts: { [name]: true } };
    writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
    run('npm', ['install', '--no-audit', '--no-fund'], folder);
  });

/** Returns the path of the executable. Node comes from conda-forge, and the others from npm. */
export function install({ name, version }: Runtime): string {
  const executable =
    name === 'node'
      ? join(installFromCondaForge('nodejs', version), 'bin/node')
      : join(installFromNpm(name, version), 'node_modules/.bin', name);
  const reported = run(executable, ['--version'], cache);
  if (!reported.includes(version)) throw new Error(`expected ${name} ${version}, got ${reported}`);
  return executable;
}
