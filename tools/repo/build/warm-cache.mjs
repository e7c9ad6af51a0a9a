/**
 * Fills the cache of strip-types.mjs for every TypeScript file under the given folders. A virtual
 * machine can read the cache, but its own writes are discarded, and an emulated CPU parses slowly.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { load } from './strip-types.mjs';

for (const folder of process.argv.slice(2)) loadAll(folder);

function loadAll(folder) {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory() && entry.name !== 'node_modules') loadAll(path);
    else if (entry.name.endsWith('.ts')) load(pathToFileURL(path).href);
  }
}
