/** Tests the parts of publishing that need no build and no registry. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, withTempDir } from '../packages/tarballs.ts';
import { findProblems, publishedArchitectures } from './inspect.ts';
import { rewriteLinks } from './links.ts';
import { isLoopback } from './publish.ts';
import { publishPackages } from './publish-packages.ts';
import { dependenciesOf, listPackages } from './workspace.ts';

const elf = (machine: number): string => '\x7fELF'.padEnd(18) + String.fromCharCode(machine);
const manifest = {
  name: '@rsl/x',
  version: '0.2.0',
  keywords: ['x'],
  files: ['native'],
  exports: { '.': { types: './dist/index.d.ts', default: './dist/index.js' } },
  bin: { 'rsl-x-build': './dist/build.js' },
  dependencies: { 'node-addon-api': '1', 'node-api-headers': '1' },
};
const contents = {
  LICENSE: 'x',
  'README.md': 'x',
  'CHANGELOG.md': '# x\n## 0.2.0\n### Minor Changes\n- A change.\n',
  'dist/index.d.ts': "export * from './types.js';",
  'dist/types.d.ts': 'x',
  'dist/index.js': `import './chunk.js';\nnew URL("./worker.js");`,
  'dist/index.js.map': 'x',
  ...Object.fromEntries(
    ['build', 'chunk', 'worker'].flatMap((name) => [
      [`dist/${name}.js`, 'x'],
      [`dist/${name}.js.map`, 'x'],
    ]),
  ),
  'native/addon.cc': '#include "log.h"',
  'native/log.h': 'x',
  'prebuilds/linux-x64.node': elf(62),
  'prebuilds/linux-arm64.node': elf(183),
};

function problemsWith(changes: Record<string, string | undefined>): string[] {
  const files = new Map<string, Buffer>();
  const texts = { 'package.json': JSON.stringify(manifest), ...contents, ...changes };
  for (const [path, text] of Object.entries(texts))
    if (text !== undefined) files.set(path, Buffer.from(text, 'latin1'));
  return [...findProblems(files, { architectures: publishedArchitectures, needsChangelog: true })];
}

test('accepts a complete tarball', () => {
  expect(problemsWith({})).toEqual([]);
});

test.each(Object.keys(contents))('refuses a tarball without %s', (path) => {
  expect(problemsWith({ [path]: undefined, [`${path}.map`]: undefined })).toHaveLength(1);
});

test.each([
  ['is not a Linux binary for arm64', 'prebuilds/linux-arm64.node', elf(62)],
  ['has no entry for 0.2.0', 'CHANGELOG.md', '## 0.2.0-rc.1\n## 0.1.0\n- Old.\n'],
  ['imports @rsl/storage', 'dist/chunk.js', 'import {\n  a\n} from "@rsl/storage/a";'],
])('refuses a file that %s', (problem, path, text) => {
  expect(problemsWith({ [path]: text }).join()).toContain(problem);
});

const links = { root, file: 'packages/core/README.md', repositoryUrl: 'https://h/r', commit: 'c' };

test('points relative links and images to the published commit, and leaves the rest alone', () => {
  const rest = ' [e](#e) [f](https://f) `[g](g)`\n```js\nh[0](h)\n```\n';
  expect(rewriteLinks(`[\`a\`](../../STYLE.md#b) [![d](../../LICENSE)](src)${rest}`, links)).toBe(
    '[`a`](https://h/r/blob/c/STYLE.md#b) ' +
      `[![d](https://h/r/raw/c/LICENSE)](https://h/r/tree/c/packages/core/src)${rest}`,
  );
});

test('replaces a relative link with its text if there is no repository', () => {
  expect(rewriteLinks('See [*a*](src).', { ...links, repositoryUrl: undefined })).toBe('See *a*.');
});

test.each(['[a](gone)', '<img src="gone">', '[a]: gone'])('refuses the link %s', (markdown) => {
  expect(() => rewriteLinks(markdown, links)).toThrow('gone');
});

test('a host name that only resembles a loopback address is a real registry', () => {
  const hosts = ['127.0.0.1:1', '[::1]', 'localhost', '127.0.0.1.example.com'];
  expect(hosts.map((host) => isLoopback(`http://${host}`))).toEqual([true, true, true, false]);
});

test('a real registry needs applied changesets and the repository URL', () =>
  withTempDir('publishing-test', async (folder) => {
    mkdirSync(join(folder, '.changeset'));
    writeFileSync(join(folder, '.changeset/a.md'), '');
    writeFileSync(join(folder, 'package.json'), '{}');
    await expect(
      publishPackages({ root: folder, registry: 'https://registry.invalid' }),
    ).rejects.toThrow(/unapplied changesets.*repository URL is not set/s);
  }));

test('each package follows its dependencies', () => {
  const manifests = listPackages(root).map((one) => one.manifest);
  for (const [i, one] of manifests.entries())
    expect(manifests.slice(i).filter(({ name }) => name in dependenciesOf(one))).toEqual([]);
});

test.each(listPackages(root))('$directory refuses npm publish', (one) => {
  expect(one.manifest.scripts?.['prepublishOnly']).toContain('refuse-publish.mjs');
});

test('the parts of a replica install without the bundler and the parser of @rsl/releases', () => {
  const manifests = new Map(listPackages(root).map(({ manifest: one }) => [one.name, one]));
  const installedWith = (name: string): string[] => {
    const dependent = manifests.get(name);
    const names = dependent === undefined ? [] : Object.keys(dependenciesOf(dependent));
    return [name, ...names.flatMap(installedWith)];
  };
  const toolsOf = (name: string): string[] =>
    installedWith(`@rsl/${name}`).filter((one) => one === 'esbuild' || one === 'acorn');
  const parts = ['core', 'machine', 'snapshot', 'config-change', 'log-file', 'log-nvm'];
  expect([...parts, 'transport-tcp', 'transport-rdma'].flatMap(toolsOf)).toEqual([]);
  expect(toolsOf('releases')).toEqual(['acorn', 'esbuild']);
});
