/** Helpers for testing the packed tarballs that users install. */
import { type ExecFileSyncOptionsWithStringEncoding, execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { spawnArguments } from '../command-line.mjs';

export const root = fileURLToPath(new URL('../../../', import.meta.url));
export const packages = [
  'admin',
  'cli',
  'client',
  'config-change',
  'core',
  'log-file',
  'log-nvm',
  'machine',
  'node',
  'releases',
  'simulator',
  'snapshot',
  'state-sqlite',
  'testing',
  'transport-rdma',
  'transport-tcp',
];

/** The name on npm of the package in the folder `name`. */
export const npmNameOf = (name: string): string => (name === 'cli' ? 'rsl' : `@rsl/${name}`);

/** Leaves out the SQLite store, whose driver brings a large binary for each platform. */
export const smallPackages = packages.filter((name) => name !== 'state-sqlite');

/** Runs `work` in a temporary folder and deletes the folder afterwards. */
export async function withTempDir(
  name: string,
  work: (folder: string) => Promise<void> | void,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), `rsl-${name}-`));
  try {
    await work(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Copies an example to `folder`, without what a local run has left in it. */
export function copyExample(name: string, folder: string): void {
  const filter = (path: string): boolean => !/[/\\](node_modules|dist|data|certs)$/.test(path);
  cpSync(join(root, 'examples', name), folder, { recursive: true, filter });
}

/** Packs `libraries` and `apps`. Returns a map from package name to tarball path. */
export function packTarballs(
  folder: string,
  apps: readonly string[] = [],
  libraries: readonly string[] = packages,
): ReadonlyMap<string, string> {
  const destination = join(folder, 'packed');
  mkdirSync(destination);
  const names = [...libraries, ...apps];
  for (const name of names) {
    const parent = apps.includes(name) ? 'apps' : 'packages';
    run('pnpm', ['pack', '--pack-destination', destination], join(root, parent, name));
  }
  const files = readdirSync(destination);
  return new Map(
    names.map((name) => {
      const prefix = npmNameOf(name).replace('@rsl/', 'rsl-');
      const file = files.find((fileName) => new RegExp(`^${prefix}-\\d`).test(fileName));
      if (file === undefined) throw new Error(`pnpm pack produced no tarball for ${name}`);
      return [npmNameOf(name), join(destination, file)];
    }),
  );
}

export function run(
  command: string,
  args: readonly string[],
  cwd: string,
  { env = {}, timeoutMs = 120_000 }: { env?: NodeJS.ProcessEnv; timeoutMs?: number } = {},
): string {
  const options: ExecFileSyncOptionsWithStringEncoding = {
    cwd,
    env: { ...process.env, ...env },
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: timeoutMs,
  };
  return execFileSync(...spawnArguments([command, ...args], options));
}

/** Records how long each named step takes. */
export class StepTimer {
  readonly secondsByStep: Record<string, number> = {};

  time<T>(name: string, work: () => T): T {
    const startedMs = performance.now();
    const result = work();
    this.secondsByStep[name] = Math.round((performance.now() - startedMs) / 100) / 10;
    return result;
  }
}
