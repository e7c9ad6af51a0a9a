/**
 * Locates the modules that worker threads load, whether the program runs from source or a build.
 */
import { existsSync } from 'node:fs';

/**
 * Resolves `file`, a relative path that ends in `.js`, against `base`, the caller's
 * `import.meta.url`. Uses the `.ts` file instead if the caller runs from source.
 *
 * A CommonJS bundle has no `import.meta.url`. `base` then defaults to a placeholder, so that the
 * program fails only if it starts a worker.
 */
export const resolveWorkerModule = (file: string, base = 'bundle:/'): URL =>
  new URL(base.endsWith('.ts') ? file.replace(/\.js$/, '.ts') : file, base);

/**
 * Returns a `data:` URL that imports the module `file`. Pass it to `new Worker` instead of `file`,
 * which Node would refuse if the process was started with `--input-type`.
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
