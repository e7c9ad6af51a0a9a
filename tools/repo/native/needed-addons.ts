/** Determines which native addons a test file needs. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../conventions/all-files.ts';

/** The packages that contain C++, as paths from the root. */
const nativePackages = readdirSync(join(root, 'packages'))
  .map((name) => `packages/${name}`)
  .filter((folder) => existsSync(join(root, folder, 'native')));

/**
 * Tests in the `test` folder of a package with C++ need that package's addon. Elsewhere, tests in a
 * folder named `native` need them all. `file` is a path from the root.
 */
export function addonsNeededBy(file: string): readonly string[] {
  if (file.includes('/test/') && file.includes('/native/')) return nativePackages;
  return nativePackages.filter((folder) => file.startsWith(`${folder}/test/`));
}
