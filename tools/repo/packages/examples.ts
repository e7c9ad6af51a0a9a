/**
 * Compiles and runs every example package against the packed tarballs in an empty folder, as a user
 * would, and compiles all published type declarations. Prints a JSON summary as the last line.
 * With `--megabytes <n>`, also runs each script named `large` with a state of that size.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import {
  copyExample,
  npmNameOf,
  withTempDir,
  packages,
  packTarballs,
  root,
  run,
  StepTimer,
} from './tarballs.ts';

const { positionals: requestedNames, values } = parseArgs({
  options: { megabytes: { type: 'string' } },
  allowPositionals: true,
});
const isLarge = values.megabytes !== undefined;
const timeoutMs = isLarge ? 3_600_000 : 600_000;
const names = readdirSync(join(root, 'examples'))
  .filter((name) => existsSync(join(root, 'examples', name, 'package.json')))
  .filter((name) => requestedNames.length === 0 || requestedNames.includes(name));

await withTempDir('examples', (folder) => {
  const timer = new StepTimer();
  timer.time('install', () => install(folder, packTarballs(folder, ['server'])));
  timer.time('types', () => checkTypes(folder));
  for (const name of names) {
    const cwd = join(folder, name);
    copyExample(name, cwd);
    console.log(`--- ${name}`);
    const runScript = (label: string, ...args: string[]): void => {
      const npmArgs = ['run', '--silent', ...args];
      console.log(timer.time(label, () => run('npm', npmArgs, cwd, { timeoutMs })).trim());
    };
    const { scripts } = readManifest(name);
    // A service runs until it is stopped, so its tests run instead.
    runScript(name, 'test' in scripts ? 'test' : 'start');
    if (isLarge && 'large' in scripts)
      runScript(`${name}, large`, 'large', '--', `--megabytes=${values.megabytes}`);
  }
  console.log(JSON.stringify({ examples: names, seconds: timer.secondsByStep }));
});

/** Installs the dependencies of all examples at once, with the tarballs replacing @rsl packages. */
function install(cwd: string, tarballs: ReadonlyMap<string, string>): void {
  const dependencies = Object.assign(
    {},
    ...names.map(readManifest).flatMap((one) => [one.dependencies, one.devDependencies]),
    Object.fromEntries([...tarballs].map(([name, path]) => [name, `file:${path}`])),
  );
  const manifest = { private: true, type: 'module', dependencies };
  writeFileSync(join(cwd, 'package.json'), JSON.stringify(manifest));
  // better-sqlite3 compiles SQLite if it cannot download a binary. Optimizing it takes minutes.
  const env = { JOBS: 'max', ...(isLarge ? {} : { CFLAGS: '-O0', CXXFLAGS: '-O0' }) };
  run('npm', ['install', '--no-audit', '--no-fund', '--loglevel=error'], cwd, { env, timeoutMs });
}

/** Compiles an import of every entry point, with `skipLibCheck` off and without the DOM's types. */
function checkTypes(cwd: string): void {
  const entryPoints = packages.flatMap((name) => {
    const text = readFileSync(join(cwd, 'node_modules', npmNameOf(name), 'package.json'), 'utf8');
    return Object.keys((JSON.parse(text) as { exports: object }).exports)
      .filter((path) => path !== './package.json')
      .map((path) => `${npmNameOf(name)}${path.slice(1)}`);
  });
  const lines = entryPoints.map((path, i) => `export * as entry${i} from '${path}';\n`);
  writeFileSync(join(cwd, 'entry-points.ts'), lines.join(''));
  const options = '--noEmit --strict --skipLibCheck false --module nodenext --lib es2023';
  const tsc = join(cwd, 'node_modules/.bin/tsc');
  run(tsc, [...options.split(' '), '--types', 'node', 'entry-points.ts'], cwd);
}

type Versions = Readonly<Record<string, string>>;
type Manifest = Readonly<Record<'dependencies' | 'devDependencies' | 'scripts', Versions>>;

function readManifest(name: string): Manifest {
  return JSON.parse(readFileSync(join(root, 'examples', name, 'package.json'), 'utf8')) as Manifest;
}
