import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { onTestFinished } from 'vitest';

const home = new URL('../', import.meta.url);

export interface InstalledPackage {
  readonly folder: string;
  /** As `import.meta.url` of the package's own code. */
  readonly moduleUrl: string;
}

/** A package with C++, `@rsl/tiny`, as its users have it: with no addon for this machine yet. */
export function installTestPackage(manifest: object = {}): InstalledPackage {
  const modules = path.join(fs.mkdtempSync(path.join(os.tmpdir(), 'rsl-addon-')), 'node_modules');
  onTestFinished(() => fs.rmSync(path.dirname(modules), { recursive: true }));
  const folder = path.join(modules, '@rsl', 'tiny');
  fs.cpSync(new URL('native', home), path.join(folder, 'native'), { recursive: true });
  for (const headers of ['node-addon-api', 'node-api-headers']) {
    fs.symlinkSync(new URL(`node_modules/${headers}`, home), path.join(modules, headers));
  }
  const text = JSON.stringify({ name: '@rsl/tiny', type: 'module', ...manifest });
  fs.writeFileSync(path.join(folder, 'package.json'), text);
  return { folder, moduleUrl: pathToFileURL(path.join(folder, 'index.js')).href };
}
