/** Selects the test files: those below the folder in which vitest was started, of one tier. */
import { relative } from 'node:path';
import { allFiles, root } from '../conventions/all-files.ts';

/** A path from the root, such as `packages/core`. It is empty for `npm test`. */
export const folder = relative(root, process.cwd());
export const isLong = process.env['RSL_LONG'] === '1';

const candidates = allFiles(folder)
  .filter((file) => /^(packages|apps|tools)\/.*\.test\.ts$/.test(file))
  .filter((file) => isLong || !file.endsWith('.long.test.ts'));

const isIntegration = (path: string): boolean => /(^|\/)integration(\/|$)/.test(path);

function selectTier(): string[] {
  if (process.env['RSL_TIER'] === 'integration') return candidates.filter(isIntegration);
  // In a package, integration tests also run if an argument names them, or if it has no others.
  const isNamed = folder !== '' && process.argv.slice(2).some(isIntegration);
  if (isNamed || candidates.every(isIntegration)) return candidates;
  return candidates.filter((file) => !isIntegration(file));
}

export const tests = selectTier();
export const hasIntegrationTests = tests.some(isIntegration);
