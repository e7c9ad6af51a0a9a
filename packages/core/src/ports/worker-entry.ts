/** Locates the modules that worker threads load, however the program was built and started. */
import { existsSync } from 'node:fs';

/**
 * Returns the URL of `file`, a relative path that ends in `.js`. `base` is the caller's
 * `import.meta.url`, which is undefined in a CommonJS bundle. The placeholder default postpones the
 * resulting error until a worker is actually started.
 */
export const workerModuleOf = (file: string, base = 'bundle:/'): URL =>
  new URL(base.endsWith('.ts') ? file.replace(/\.js$/, '.ts') : file, base);

/**
 * Returns the URL to pass to `new Worker` in order to run the module `file`. A worker inherits the
 * flags of its process, and under `--input-type` (as in `node --input-type=module -e …`) Node
 * refuses a file as the entry point. An entry point that only imports the file is accepted.
 */
export function workerEntryOf(file: URL): URL {
  if (file.protocol !== 'data:' && !existsSync(file)) {
    throw new Error(
      `cannot start a worker thread, because ${file.href} does not exist; ` +
        'if you use a bundler, mark the @rsl packages as external',
    );
  }
  const code = `import ${JSON.stringify(file.href)};`;
  return new URL(`data:text/javascript,${encodeURIComponent(code)}`);
}
