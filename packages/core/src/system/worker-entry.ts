/**
 * Locates the modules that worker threads load, whether the program runs from source or a build.
 */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { bundleError } from '../errors/environment.ts';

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
 * Throws RSL_UNSUPPORTED_ENVIRONMENT if a bundler has moved the code that refers to `module`. The
 * URL is then undefined, or names a missing file or the bundle itself.
 */
export function checkWorkerModule(module = 'bundle:/'): void {
  if (!/^(file|bundle):/.test(module)) return;
  const file = new URL(module);
  if (!existsSync(file)) throw bundleError(`${module} does not exist`);
  if (isProgram(file))
    throw bundleError(`${module} is the program itself, which would run a second time`);
}

/** Resolves the program's name as Node does, which follows links and may add an extension. */
function isProgram(file: URL): boolean {
  try {
    return createRequire(file).resolve(process.argv[1] ?? '') === fileURLToPath(file);
  } catch {
    return false; // The program is not a file, as with `node --eval`.
  }
}

/**
 * Returns a `data:` URL that imports the module `file`. Pass it to `new Worker` instead of `file`,
 * which Node would refuse if the process was started with `--input-type`. With Node on Linux, the
 * thread also takes `name`, of at most 15 bytes, so that tools such as `top -H` can show it.
 */
export function workerEntryOf(file: URL, name: string): URL {
  checkWorkerModule(file.href);
  // Ignore errors, because /proc may be missing, and the thread works without a name.
  const rename = `import { writeFileSync } from 'node:fs';
    try { writeFileSync('/proc/thread-self/comm', ${JSON.stringify(name)}); } catch {}`;
  const { bun, deno } = process.versions;
  const canRename = process.platform === 'linux' && (bun ?? deno) === undefined;
  const modules = canRename ? [moduleOf(rename), file] : [file];
  return moduleOf(modules.map(({ href }) => `import ${JSON.stringify(href)};`).join(''));
}

const moduleOf = (code: string): URL => new URL(`data:text/javascript,${encodeURIComponent(code)}`);
