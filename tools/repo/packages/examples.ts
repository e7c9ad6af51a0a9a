/**
 * Compiles and runs every example package against the packed tarballs in an empty folder, as a user
 * would. Prints a JSON summary as the last line.
 */
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withTempDir, packTarballs, root, run, StepTimer } from './tarballs.ts';

const requestedNames = process.argv.slice(2);
const names = readdirSync(join(root, 'examples'))
  .filter((name) => existsSync(join(root, 'examples', name, 'package.json')))
  .filter((name) => requestedNames.length === 0 || requestedNames.includes(name));

/** Skips the output of local builds. */
const filter = (path: string): boolean => !/[/\\](node_modules|dist)$/.test(path);

withTempDir('examples', (folder) => {
  const timer = new StepTimer();
  timer.time('install', () => install(folder, packTarballs(folder)));
  for (const name of names) {
    const cwd = join(folder, name);
    cpSync(join(root, 'examples', name), cwd, { recursive: true, filter });
    console.log(`--- ${name}`);
    console.log(timer.time(name, () => run('npm', ['start', '--silent'], cwd)).trim());
  }
  console.log(JSON.stringify({ examples: names, seconds: timer.secondsByStep }));
});

/** Installs the dependencies of all examples at once, with the tarballs replacing @rsl packages. */
function install(cwd: string, tarballs: ReadonlyMap<string, string>): void {
  const manifests = names.map(readManifest);
  const devDependencies = Object.assign({}, ...manifests.map((example) => example.devDependencies));
  const tarballDependencies = Object.fromEntries(
    [...tarballs].map(([name, path]) => [name, `file:${path}`]),
  );
  const dependencies = Object.assign(
    {},
    ...manifests.map((example) => example.dependencies),
    tarballDependencies,
  );
  const manifest = { private: true, type: 'module', dependencies, devDependencies };
  writeFileSync(join(cwd, 'package.json'), JSON.stringify(manifest));
  run('npm', ['install', '--no-audit', '--no-fund', '--loglevel=error'], cwd);
}

type Versions = Readonly<Record<string, string>>;
type Manifest = { readonly dependencies: Versions; readonly devDependencies: Versions };

function readManifest(name: string): Manifest {
  return JSON.parse(readFileSync(join(root, 'examples', name, 'package.json'), 'utf8')) as Manifest;
}
