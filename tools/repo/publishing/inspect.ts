/** Checks that a tarball contains every file that its manifest and its code refer to. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join, posix } from 'node:path';
import { withTempDir } from '../packages/tarballs.ts';
import { extract, type Tarball } from './pack.ts';
import { dependenciesOf, type Manifest, PublishError } from './workspace.ts';

export interface Requirements {
  /** The Linux architectures for which a package with C++ must contain an addon. */
  readonly architectures: readonly string[];
  readonly needsChangelog: boolean;
}

/** The contents of each file, by its path in the package. */
export type Files = ReadonlyMap<string, Buffer>;

/** The value of `e_machine`, which is at offset 18 of an ELF file. */
const elfMachines: Readonly<Record<string, number>> = { x64: 62, arm64: 183 };
export const publishedArchitectures = Object.keys(elfMachines);

/** Throws a PublishError that lists the problems of all tarballs. */
export async function checkComplete(
  tarballs: readonly Tarball[],
  requirements: Requirements,
): Promise<void> {
  const problems: string[] = [];
  for (const { name, path } of tarballs) {
    await withTempDir('inspect', (temp) => {
      const files = readFiles(extract(path, temp));
      for (const problem of new Set(findProblems(files, requirements)))
        problems.push(`  ${name}: ${problem}`);
    });
  }
  if (problems.length === 0) return;
  const title = 'The tarballs are incomplete; see "Publishing" in CONTRIBUTING.md:';
  throw new PublishError([title, ...problems].join('\n'));
}

/** Runs publint, and checks that TypeScript can resolve the type declarations. */
export function lintTarballs(tarballs: readonly Tarball[]): void {
  for (const { path } of tarballs) {
    lint('publint', ['run', '--strict', path]);
    lint('attw', [path, '--profile', 'esm-only', '--format', 'ascii', '--no-definitely-typed']);
  }
}

function lint(command: string, args: readonly string[]): void {
  const { status, stdout, stderr, error } = spawnSync(command, args, { encoding: 'utf8' });
  if (status === 0) return;
  throw new PublishError(`${command} ${args.join(' ')}:\n${error?.message ?? stdout + stderr}`);
}

function readFiles(folder: string): Files {
  return new Map(
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((path) => statSync(join(folder, path)).isFile())
      .map((path) => [path, readFileSync(join(folder, path))]),
  );
}

export function* findProblems(files: Files, requirements: Requirements): Generator<string> {
  const text = String(files.get('package.json'));
  const manifest = JSON.parse(text) as Manifest;
  for (const marker of ['workspace:', 'catalog:', '@rsl/source']) {
    if (text.includes(marker)) yield `package.json still contains ${marker}`;
  }
  if (manifest.keywords === undefined) yield 'package.json has no keywords';
  const required = ['LICENSE', 'README.md', ...targetsOf([manifest.exports, manifest.bin])];
  for (const [path, bytes] of files) {
    if (/\.test\.|(^|\/)src\//.test(path)) yield `must not contain ${path}`;
    if (path.endsWith('.map')) required.push(path.replace(/\.map$/, ''));
    if (path.startsWith('native/')) required.push(...headersUsedBy(path, files));
    if (!/^dist\/.*\.(js|d\.ts)$/.test(path)) continue;
    required.push(...filesUsedBy(path, String(bytes)));
    yield* findUndeclaredImports(path, String(bytes), manifest);
  }
  for (const path of required) {
    if (!files.get(path)?.length) yield `${path} is missing`;
  }
  const changelog = String(files.get('CHANGELOG.md'));
  if (requirements.needsChangelog && !hasChangelogEntry(changelog, manifest.version))
    yield `CHANGELOG.md has no entry for ${manifest.version}`;
  if (manifest.files?.includes('native')) yield* findNativeProblems(files, manifest, requirements);
}

export const hasChangelogEntry = (changelog: string, version: string): boolean =>
  changelog.split('\n').includes(`## ${version}`);

function targetsOf(field: unknown): string[] {
  if (typeof field === 'string') return [posix.normalize(field)];
  return Object.values(field ?? {}).flatMap(targetsOf);
}

/** Any quoted relative path counts: chunks (one of which is the dashboard), and worker threads. */
function filesUsedBy(path: string, code: string): string[] {
  const scripts = (code.match(/(?<=["'])\.\.?\/[\w./-]+\.js(?=["'])/g) ?? []).map((script) =>
    posix.join(posix.dirname(path), script),
  );
  if (path.endsWith('.d.ts')) return scripts.map((script) => script.replace(/\.js$/, '.d.ts'));
  return [...scripts, `${path}.map`];
}

/** The compiler also searches the folder of the bundle, which has the header of all addons. */
const headersUsedBy = (path: string, files: Files): string[] =>
  (String(files.get(path)).match(/(?<=^#include ")[^"]+/gm) ?? [])
    .filter((header) => !files.get(`dist/production/${header}`)?.length)
    .map((header) => posix.join(posix.dirname(path), header));

function* findUndeclaredImports(path: string, code: string, manifest: Manifest): Generator<string> {
  const pattern = /^(?:import|(?:import|export|\})[^'"\n]* from) ['"]((?:@[\w-]+\/)?\w[^/'"]*)/gm;
  for (const [, name = ''] of code.matchAll(pattern)) {
    if (!isBuiltin(name) && !(name in dependenciesOf(manifest)))
      yield `${path} imports ${name}, which is not a dependency`;
  }
}

/** A package with C++ ships addons, and the sources and a build command for other systems. */
function* findNativeProblems(
  files: Files,
  { name, bin, dependencies }: Manifest,
  { architectures }: Requirements,
): Generator<string> {
  for (const architecture of architectures) {
    const path = `prebuilds/linux-${architecture}.node`;
    const addon = files.get(path);
    if (addon === undefined) yield `${path} is missing`;
    else if (addon.toString('latin1', 1, 4) !== 'ELF' || addon[18] !== elfMachines[architecture])
      yield `${path} is not a Linux binary for ${architecture}`;
  }
  if (![...files.keys()].some((path) => /^native\/[^/]+\.cc$/.test(path)))
    yield 'the C++ sources are missing';
  const command = `${name.replace('@', '').replace('/', '-')}-build`;
  if (!bin?.[command]) yield `the command ${command} is missing`;
  for (const headers of ['node-addon-api', 'node-api-headers']) {
    if (!dependencies?.[headers]) yield `${command} needs ${headers} as a dependency`;
  }
}
