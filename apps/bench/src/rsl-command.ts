/** Finds the program of the command `rsl`, which is installed as a dependency of the server. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

export function rslCommandPath(): string {
  const server = createRequire(import.meta.url).resolve('@rsl/server/package.json');
  return join(
    dirname(createRequire(server).resolve('rsl/package.json')),
    'dist/production/main.js',
  );
}
