/** Installs and runs the example packages of a checkout against tarballs, as a user would. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from './tarballs.ts';

type Versions = Readonly<Record<string, string>>;
type Manifest = Readonly<Record<'dependencies' | 'devDependencies' | 'scripts', Versions>>;

export const readManifest = (example: string): Manifest =>
  JSON.parse(readFileSync(join(example, 'package.json'), 'utf8')) as Manifest;

/** Returns the names of the examples in `checkout` that are packages. */
export const listExamples = (checkout: string): string[] =>
  readdirSync(join(checkout, 'examples')).filter((name) =>
    existsSync(join(checkout, 'examples', name, 'package.json')),
  );

/** A service runs until it is stopped, so its tests run instead. */
export const mainScriptOf = (example: string): string =>
  'test' in readManifest(example).scripts ? 'test' : 'start';

const timeoutMsOf = (isLarge: boolean): number => (isLarge ? 3_600_000 : 600_000);

/** Runs an npm script of the example in the folder `example`, and returns its output. */
export const runScript = (example: string, args: readonly string[], isLarge = false): string =>
  run('npm', ['run', '--silent', ...args], example, { timeoutMs: timeoutMsOf(isLarge) }).trim();

/**
 * Installs the dependencies of the examples in the folders `examples` in `cwd`. The packages of RSL
 * come only from `tarballs`.
 */
export function installDependencies(
  cwd: string,
  examples: readonly string[],
  tarballs: ReadonlyMap<string, string>,
): void {
  const thirdParty = examples
    .map(readManifest)
    .flatMap((one) => Object.entries({ ...one.dependencies, ...one.devDependencies }))
    .filter(([name]) => !/^(@rsl\/|rsl$)/.test(name));
  const own = [...tarballs].map(([name, path]) => [name, `file:${path}`]);
  const dependencies = Object.fromEntries([...thirdParty, ...own]);
  const manifest = { private: true, type: 'module', dependencies };
  writeFileSync(join(cwd, 'package.json'), JSON.stringify(manifest));
  run('npm', ['install', '--no-audit', '--no-fund', '--loglevel=error'], cwd);
}
