/** Checks that the examples' manifests and README are up to date. */
import { expect, test } from 'vitest';
import * as source from '../conventions/source-files.ts';

interface Manifest {
  readonly version?: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

const readManifest = (path: string): Manifest => JSON.parse(source.read(path)) as Manifest;
const paths = source.allFiles('examples').filter((path) => path.endsWith('/package.json'));

test.each(paths)('%s pins the same versions as this repository', (path) => {
  const { dependencies = {}, devDependencies = {} } = readManifest(path);
  const catalog = source.read('pnpm-workspace.yaml').split('\ncatalog:')[1] ?? '';
  for (const [name, version] of Object.entries({ ...dependencies, ...devDependencies })) {
    if (name === 'rsl' || name.startsWith('@rsl/')) {
      const scoped = name === 'rsl' ? '@rsl/cli' : name;
      const folder = scoped.replace('@rsl', name === '@rsl/server' ? 'apps' : 'packages');
      const workspaceManifest = readManifest(`${folder}/package.json`);
      expect([name, version]).toEqual([name, workspaceManifest.version]);
      continue;
    }
    // A third-party dependency is pinned to the exact version that the example was tested with.
    if (name in dependencies) {
      expect(version).toMatch(/^\d+\.\d+\.\d+$/);
      continue;
    }
    const lines = [`  ${name}: ${version}`, `  '${name}': ${version}`, `npm:${name}@${version}`];
    expect(lines.some((line) => catalog.includes(`${line}\n`))).toBe(true);
  }
});

test('the custom log store fits in 150 lines, excluding its table', () => {
  const lines = source.read('examples/custom-log-store/sqlite-log.ts').trimEnd().split('\n');
  expect(lines.length).toBeLessThanOrEqual(150);
});

test('the composed example fits in 150 lines with its test, and does without @rsl/node', () => {
  const files = source.allFiles('examples').filter((path) => /\/composed\/.*\.mjs$/.test(path));
  const text = files.map((path) => source.read(path)).join('');
  expect(text).toContain('startReplica');
  expect(text).not.toContain('@rsl/node');
  expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(150);
});

test('the machine, effects and API of the seat reservation service fit in 120 lines', () => {
  const names = ['state', 'holding', 'booking', 'theater', 'effects', 'api'];
  const files = names.map((name) => `examples/seat-reservation/${name}.ts`);
  const lines = files.flatMap((path) => source.read(path).trimEnd().split('\n'));
  expect(lines.length).toBeLessThanOrEqual(120);
});

test('examples/README.md lists every example', () => {
  const listed = [...source.read('examples/README.md').matchAll(/^\| \[([a-z-]+)\]\(\1\)/gm)];
  const folders = source.allFiles('examples').map((path) => path.split('/')[1] ?? '');
  const examples = new Set(folders.filter((name) => name !== 'README.md'));
  expect(new Set(listed.map(([, name]) => name))).toEqual(examples);
});
