/**
 * Fills the cache of strip-types.mjs for every TypeScript file under the given folders. A virtual
 * machine can read the cache, but its own writes are discarded, and an emulated CPU parses slowly.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { load } from './strip-types.mjs';

for (const folder of process.argv.slice(2)) {
  const files = readdirSync(folder, { recursive: true }).filter((file) => file.endsWith('.ts'));
  for (const file of files) await load(pathToFileURL(join(folder, file)).href);
}
