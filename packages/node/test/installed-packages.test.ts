/** Tests where the versions in a member's report come from. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { readPackageVersions } from '../src/monitor/installed-packages.ts';

const app = mkdtempSync(join(tmpdir(), 'rsl-versions-'));
afterAll(() => rmSync(app, { recursive: true }));

function install(name: string, version: string, peerDependencies = {}): void {
  const folder = join(app, 'node_modules', name);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name, version, peerDependencies }));
}

writeFileSync(join(app, 'package.json'), JSON.stringify({ name: 'app', version: '9.0.0' }));
install('@rsl/node', '1.2.0', { '@rsl/core': '^1.0.0', '@rsl/missing': '^1.0.0' });
install('@rsl/core', '1.4.1');

const versionsAt = (file: string) => readPackageVersions(pathToFileURL(join(app, file)).href);

test('reads the installed version of each package', () => {
  expect(versionsAt('node_modules/@rsl/node/dist/production/index.js')).toEqual({
    '@rsl/node': '1.2.0',
    '@rsl/core': '1.4.1',
  });
});

test('a bundle does not report the packages that are installed next to it', () => {
  expect(versionsAt('dist/server/bundle.js')).toEqual({});
  // A CommonJS bundle has no `import.meta.url`.
  expect(readPackageVersions(undefined as unknown as string)).toEqual({});
});
