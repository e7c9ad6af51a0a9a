/** Checks the scripts of each package, because `pnpm -r` and turbo silently skip a missing one. */
import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { allFiles, read } from './source-files.ts';

interface Manifest {
  readonly private?: true;
  readonly scripts?: Record<string, string>;
  readonly exports?: object;
  readonly publishConfig?: { readonly exports?: object };
}

const files = allFiles();
const packages = files
  .filter((path) => /^((packages|apps)\/[^/]+|tools)\/package\.json$/.test(path))
  .map((path) => ({ folder: dirname(path), ...(JSON.parse(read(path)) as Manifest) }));
const published = packages.filter((one) => one.private !== true);

test.each(packages)('$folder has a script for each tier of its tests', ({ folder, scripts }) => {
  const tests = files.filter((path) => path.startsWith(`${folder}/`) && path.endsWith('.test.ts'));
  expect(tests).not.toEqual([]);
  expect(scripts?.['test']).toBe('vitest run');
  if (tests.some((path) => path.includes('/integration/')))
    expect(scripts?.['test:integration']).toBe('RSL_TIER=integration vitest run');
});

test.each(packages)('$folder has a config, because vitest looks in no parent', ({ folder }) => {
  expect(read(`${folder}/vitest.config.ts`)).toContain("from '@rsl/fixtures/vitest-config.ts'");
});

test.each(published)('$folder has the build script', ({ scripts }) => {
  expect(scripts?.['build']).toBe('node ../../tools/repo/build/build-package.mjs');
});

test.each(published)('$folder exports its sources only in the workspace', (manifest) => {
  const exports = manifest.publishConfig?.exports ?? manifest.exports ?? {};
  expect(Object.keys(exports)).not.toContain('./src/*');
});
