/** Runs `changeset version` in a copy of the sources in which every package is published. */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { allFiles, root } from '../../conventions/source-files.ts';
import { listPackages, readManifest } from '../workspace.ts';

const copy = fs.mkdtempSync(join(tmpdir(), 'rsl-versioning-'));
const run = (program: string, ...args: string[]): string =>
  execFileSync(program, args, { cwd: copy, encoding: 'utf8' });
const changeset = (...args: string[]): string =>
  run(process.execPath, join(root, 'tools/repo/changeset/main.mjs'), ...args);
const manifests = () => listPackages(copy).map(({ manifest }) => manifest);
const addChangeset = (...lines: string[]): void =>
  fs.writeFileSync(join(copy, '.changeset/a.md'), `---\n${lines.join('\n')}\n---\n\nA change.\n`);
const edit = (path: string): void => fs.appendFileSync(join(copy, path), '\n');

function newVersions(): Record<string, string> {
  changeset('version');
  const raised = manifests().filter(({ version }) => version !== '1.0.0');
  return Object.fromEntries(raised.map(({ name, version }) => [name, version]));
}

beforeAll(() => {
  const needed = /package\.json$|^pnpm-workspace|^\.changeset\/config\.json|\/src\//;
  for (const file of allFiles().filter((path) => needed.test(path)))
    fs.cpSync(join(root, file), join(copy, file));
  for (const { directory, manifest } of listPackages(copy)) {
    const text = JSON.stringify({ ...manifest, version: '1.0.0' });
    fs.writeFileSync(join(copy, directory, 'package.json'), text);
  }
  run('git', 'init', '--initial-branch=main');
  run('git', 'add', '.');
  run('git', '-c', 'user.name=Test', '-c', 'user.email=test@example.com', 'commit', '-qm', 'Add');
  for (const { name } of manifests()) run('git', 'tag', `${name}@1.0.0`);
});
afterEach(() => {
  run('git', 'reset', '--hard');
  run('git', 'clean', '--force');
});
afterAll(() => fs.rmSync(copy, { recursive: true }));

test.each([
  ['@rsl/transport-rdma', 'patch', '1.0.1'],
  ['@rsl/releases', 'patch', '1.0.1'],
  ['@rsl/log-file', 'minor', '1.1.0'],
  ['@rsl/core', 'minor', '1.1.0'],
])('a compatible version of %s bumps nothing else', (name, bump, version) => {
  addChangeset(`'${name}': ${bump}`);
  expect(newVersions()).toEqual({ [name]: version });
});

test('a major version of core is a major version of every package', () => {
  addChangeset("'@rsl/core': major");
  expect(newVersions()).toEqual(Object.fromEntries(manifests().map(({ name }) => [name, '2.0.0'])));
});

test('a major version of an adapter reaches only the packages that depend on it', () => {
  addChangeset("'@rsl/log-file': major", "'@rsl/node': minor");
  const versions = newVersions();
  expect(versions).toMatchObject({ '@rsl/log-file': '2.0.0', '@rsl/node': '2.0.0', rsl: '2.0.0' });
  expect(new Set(Object.values(versions))).toEqual(new Set(['2.0.0']));
  expect(versions).not.toHaveProperty(['@rsl/core']);
  expect(versions).not.toHaveProperty(['@rsl/transport-tcp']);
});

test.each(['major-dependents', 'unlisted-changes'])('a changeset named %s is kept', (name) => {
  addChangeset("'@rsl/log-file': major");
  const path = join(copy, `.changeset/${name}.md`);
  fs.renameSync(join(copy, '.changeset/a.md'), path);
  edit('packages/transport-tcp/src/index.ts');
  changeset('status');
  expect(fs.readFileSync(path, 'utf8')).toContain('A change.');
  expect(newVersions()).toMatchObject({ '@rsl/log-file': '2.0.0', '@rsl/transport-tcp': '1.0.1' });
});

test('a changeset for a private package bumps the packages that bundle it', () => {
  addChangeset("'@rsl/log-nvm': minor", "'@rsl/addon': patch");
  const before = fs.readFileSync(join(copy, '.changeset/a.md'), 'utf8');
  expect(changeset('status')).toContain('@rsl/transport-rdma');
  expect(fs.readFileSync(join(copy, '.changeset/a.md'), 'utf8')).toBe(before);

  expect(newVersions()).toEqual({ '@rsl/log-nvm': '1.1.0', '@rsl/transport-rdma': '1.0.1' });
  const changelog = fs.readFileSync(join(copy, 'packages/transport-rdma/CHANGELOG.md'), 'utf8');
  expect(changelog).toContain('A change.');
});

test('changed code gets a version without a changeset, but not by what only tests use', () => {
  edit('packages/certificates/src/index.ts');
  edit('packages/machine/src/index.ts');
  edit('packages/core/src/errors/duplicate-core.test.ts');
  expect(newVersions()).toEqual({ rsl: '1.0.1', '@rsl/machine': '1.0.1' });
});

test('an example gets the version of each package', () => {
  addChangeset("'@rsl/snapshot': minor");
  changeset('version');
  const { dependencies } = readManifest(join(copy, 'examples/bank'));
  expect(dependencies).toMatchObject({ '@rsl/node': '1.0.0', '@rsl/snapshot': '1.1.0' });
});
