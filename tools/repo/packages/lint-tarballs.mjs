/**
 * Packs every published package into the given folder, and checks each tarball's manifest, files
 * and type declarations.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const bin = (name) => join(root, 'node_modules', '.bin', name);
const folder = resolve(process.argv[2] ?? 'dist/packages');
rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });

const problems = [];
for (const path of ['packages', 'apps'].flatMap(packagesIn)) {
  const { private: isPrivate } = JSON.parse(readFileSync(join(path, 'package.json'), 'utf8'));
  if (isPrivate) continue;
  const packed = JSON.parse(
    execFileSync('pnpm', ['pack', '--json', '--pack-destination', folder], {
      cwd: path,
      encoding: 'utf8',
    }),
  );
  const tarball = resolve(folder, packed.filename);
  console.log(`${packed.name} ${packed.version}: ${packed.files.length} files`);

  const manifest = readManifest(tarball);
  for (const problem of findProblems(manifest, packed.files))
    problems.push(`${packed.name}: ${problem}`);
  for (const problem of findUnresolvedTypes(path, manifest, packed.files))
    problems.push(`${packed.name}: ${problem}`);
  check(bin('publint'), ['run', '--strict', tarball]);
  // A package without exports is a program and has no types to check.
  if (manifest.exports) check(bin('attw'), [tarball, '--profile', 'esm-only', '--format', 'ascii']);
}
for (const line of problems) console.error(line);
console.log(`${problems.length} problems in the packages`);
process.exitCode = problems.length === 0 ? 0 : 1;

function check(command, args) {
  const { status, stdout } = spawnSync(command, args, { encoding: 'utf8' });
  if (status === 0) return;
  console.log(stdout);
  problems.push(`${command} ${args.join(' ')}: exit code ${status}`);
}

function readManifest(tarball) {
  const args = ['--extract', '--to-stdout', '--file', tarball, 'package/package.json'];
  return JSON.parse(execFileSync('tar', args, { encoding: 'utf8' }));
}

function* findProblems(manifest, files) {
  // Scripts and devDependencies are used only in this repository.
  const text = JSON.stringify({ ...manifest, devDependencies: undefined, scripts: undefined });
  for (const marker of ['workspace:', 'catalog:', '@rsl/source']) {
    if (text.includes(marker)) yield `package.json still contains ${marker}`;
  }
  for (const hook of ['preinstall', 'install', 'postinstall']) {
    if (manifest.scripts?.[hook]) yield `must not have a ${hook} script`;
  }
  const paths = files.map((file) => file.path);
  for (const required of ['LICENSE', 'README.md']) {
    if (!paths.includes(required)) yield `${required} is missing`;
  }
  if (paths.some((path) => /^native\/[^/]+\.cc$/.test(path))) {
    yield* findNativeProblems(manifest, paths);
  }
  for (const path of paths) {
    if (/\.test\.|(^|\/)src\//.test(path)) yield `must not contain ${path}`;
  }
}

/** Private packages are inlined into the code only, so type declarations must not import them. */
function* findUnresolvedTypes(directory, { dependencies, peerDependencies }, files) {
  const installed = { ...dependencies, ...peerDependencies };
  for (const { path } of files.filter((file) => file.path.endsWith('.d.ts'))) {
    const text = readFileSync(join(directory, path), 'utf8');
    for (const [, name] of text.matchAll(/^(?:import|export) .*'(@rsl\/[^/']+)/gm)) {
      if (!Object.hasOwn(installed, name))
        yield `${path} imports ${name}, which is not a dependency`;
    }
  }
}

/** A package with C++ must ship a Linux x64 addon, and a build command for other systems. */
function* findNativeProblems({ name, bin, dependencies }, paths) {
  if (!paths.includes('prebuilds/linux-x64.node')) yield 'the addon for Linux on x64 is missing';
  const command = `${name.replace('@', '').replace('/', '-')}-build`;
  if (!bin?.[command]) yield `the command ${command} is missing`;
  for (const headers of ['node-addon-api', 'node-api-headers']) {
    if (!dependencies?.[headers]) yield `${command} needs ${headers} as a dependency`;
  }
}

function packagesIn(name) {
  return readdirSync(join(root, name))
    .map((entry) => join(root, name, entry))
    .filter((path) => existsSync(join(path, 'package.json')));
}
