/** Installs the pinned version of each JavaScript runtime in a cache outside the workspace. */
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
  { name: 'node', version: '20.20.2' },
  { name: 'node', version: '22.22.3' },
  { name: 'bun', version: '1.5.0' },
  { name: 'deno', version: '2.9.6' },
  { name: 'node', version: '24.16.0' },
];

const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'rsl-runtimes');

/** Returns the path of the executable. Node comes from conda-forge, and the others from npm. */
export function install({ name, version }: Runtime): string {
  const folder = join(cache, `${name}-${version}`);
  const executable = join(folder, name === 'node' ? 'bin' : 'node_modules/.bin', name);
  const marker = join(folder, 'installed');
  if (existsSync(marker)) return executable;
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(name === 'node' ? cache : folder, { recursive: true });
  if (name === 'node') {
    run(
      'micromamba',
      ['create', '-q', '-y', '-p', folder, '-c', 'conda-forge', `nodejs=${version}`],
      cache,
    );
  } else {
    // The install script puts the executable for this platform in place.
    const manifest = { dependencies: { [name]: version }, allowScripts: { [name]: true } };
    writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
    run('npm', ['install', '--no-audit', '--no-fund'], folder);
  }
  const reported = run(executable, ['--version'], folder);
  if (!reported.includes(version)) throw new Error(`expected ${name} ${version}, got ${reported}`);
  writeFileSync(marker, '');
  return executable;
}
