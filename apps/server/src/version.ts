/** The version of this package, and the Redis version whose commands and replies it follows. */
import { readFileSync } from 'node:fs';

export const serverVersion = { rsl: readPackageVersion(), redis: '7.0.15' };

/** package.json is one directory up in the source tree, and two up in a build. */
function readPackageVersion(): string {
  for (const path of ['../package.json', '../../package.json']) {
    try {
      const manifest: unknown = JSON.parse(readFileSync(new URL(path, import.meta.url), 'utf8'));
      if (isManifest(manifest) && manifest.name === '@rsl/server') return manifest.version;
    } catch {
      // Try the next path.
    }
  }
  return '0.0.0';
}

function isManifest(value: unknown): value is { name: string; version: string } {
  return typeof value === 'object' && value !== null && 'name' in value && 'version' in value;
}
