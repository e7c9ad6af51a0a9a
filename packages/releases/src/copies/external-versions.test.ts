/** Tests how the versions of a release's external packages are found. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { requestOf } from './copy.ts';
import { listExternalVersions } from './external-versions.ts';

function install(packages: Record<string, object>): string {
  const root = mkdtempSync(join(tmpdir(), 'rsl-external-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [folder, manifest] of Object.entries(packages)) {
    mkdirSync(join(root, folder), { recursive: true });
    writeFileSync(join(root, folder, 'package.json'), JSON.stringify(manifest));
  }
  return root;
}

const request = (specifier: string, importer = '') =>
  requestOf({ kind: 'import', importer, specifier });
const sharp = { name: 'sharp', version: '0.33.1', exports: { './resize': { import: './r.js' } } };
const log = { name: '@acme/log', version: '2.0.0' };
const external = ['sharp', '@acme/log', 'unused'];

test('equal installs have equal versions, whatever their layout and the order of imports', () => {
  const flat = install({ 'node_modules/sharp': sharp, 'node_modules/@acme/log': log });
  const linked = install({ 'store/sharp@0.33.1': sharp, 'app/node_modules/@acme/log': log });
  symlinkSync(
    join(linked, 'store/sharp@0.33.1'),
    join(linked, 'app/node_modules/sharp'),
    'junction',
  );
  const requests = [request('sharp/resize'), '@rsl/node', 'node:fs', request('@acme/log')];
  const list = (names: string[], file: string) =>
    listExternalVersions(Object.fromEntries(names.map((name) => [name, ''])), file, external);
  const expected = ['@acme/log 2.0.0', 'sharp 0.33.1'];
  expect(list(requests, join(flat, 'machine.js'))).toEqual(expected);
  expect(list(requests.toReversed(), join(linked, 'app/src/machine.js'))).toEqual(expected);
});

test('lists the version that a package of the copy has for itself', () => {
  const root = install({
    'node_modules/sharp': sharp,
    'node_modules/thumbs/node_modules/sharp': { ...sharp, version: '0.30.0' },
  });
  const requests = { [request('sharp')]: '', [request('sharp', 'thumbs')]: 'node_modules/thumbs' };
  const versions = listExternalVersions(requests, join(root, 'machine.js'), external);
  expect(versions).toEqual(['sharp 0.30.0', 'sharp 0.33.1']);
});

test('finds a package that is imported under a name from `imports`', () => {
  const file = join(install({ 'node_modules/sharp': sharp }), 'machine.js');
  expect(listExternalVersions({ [request('#images')]: '' }, file, external)).toEqual([
    'sharp 0.33.1',
  ]);
});
