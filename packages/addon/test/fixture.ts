/** Installs a throwaway package with C++ sources for the addon tests. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { onTestFinished } from 'vitest';

const packageRoot = new URL('../', import.meta.url);

export interface InstalledPackage {
  readonly folder: string;
  /** The `import.meta.url` that the package's own code would see. */
  readonly moduleUrl: string;
}

/** Installs `@rsl/tiny` into a temporary node_modules, without a compiled addon. */
export function installTestPackage(manifest: object = {}): InstalledPackage {
  const modules = path.join(fs.mkdtempSync(path.join(os.tmpdir(), 'rsl-addon-')), 'node_modules');
  onTestFinished(() => fs.rmSync(path.dirname(modules), { recursive: true }));
  const folder = path.join(modules, '@rsl', 'tiny');
  fs.cpSync(new URL('native', packageRoot), path.join(folder, 'native'), { recursive: true });
  for (const headers of ['node-addon-api', 'node-api-headers']) {
    fs.symlinkSync(new URL(`node_modules/${headers}`, packageRoot), path.join(modules, headers));
  }
  const text = JSON.stringify({ name: '@rsl/tiny', type: 'module', ...manifest });
  fs.writeFileSync(path.join(folder, 'package.json'), text);
  return { folder, moduleUrl: pathToFileURL(path.join(folder, 'index.js')).href };
}
