/** Imports what a copy of a release (see copy.ts) leaves out: `@rsl/*` and external packages. */
import Module, { createRequire } from 'node:module';
import { basename, dirname, resolve } from 'node:path';
import { messageOf } from '@rsl/core/protocol';
import { defineMachine } from '@rsl/machine';
import { type Copy, type ExternalImport, parseRequest } from './copy.ts';

/** For each request, a function that returns the exports, or throws the error of the import. */
export type Imports = ReadonlyMap<string, () => unknown>;

/** Imports from the application whose module is `file`. Never rejects. */
export async function importAll(requests: Copy['requests'], file: string): Promise<Imports> {
  const imports = new Map<string, () => unknown>();
  for (const [request, folder] of Object.entries(requests)) {
    const external = parseRequest(request);
    if (external !== undefined)
      imports.set(request, await settle(importExternal(external, folder, file)));
    else if (request === '@rsl/node') imports.set(request, await settle(importNodePackage(file)));
    else if (request.startsWith('@rsl/'))
      imports.set(request, await settle(importLibrary(request, file)));
  }
  return imports;
}

const settle = (promise: Promise<unknown>): Promise<() => unknown> =>
  promise.then(
    (value) => () => value,
    (error: unknown) => () => {
      throw error;
    },
  );

async function importExternal(
  { kind, specifier }: ExternalImport,
  folder: string,
  file: string,
): Promise<unknown> {
  const load = async (importer: string): Promise<unknown> => {
    if (kind === 'import' && !(await isConverted()))
      return { ...(await importFrom(importer, specifier)), __esModule: true };
    const exports = createRequire(importer)(specifier);
    if (kind === 'require' || exports?.__esModule) return exports;
    return { ...exports, default: exports, __esModule: true };
  };
  try {
    // The folder of an earlier release's file may be gone.
    return await load(resolve(dirname(file), folder, basename(file))).catch((error: unknown) =>
      folder === '' ? Promise.reject(error) : load(file),
    );
  } catch (cause) {
    const problem = `the external package ${specifier} cannot be imported (${messageOf(cause)})`;
    throw new Error(`${problem}; install it`, { cause });
  }
}

/** Bundlers would follow a literal name in `import()`, and keep all of the package in a client. */
const machinePackage = '@rsl/machine';

/** In a CommonJS project, tsx turns imports into `require`. `import` gives a second instance. */
const isConverted = async (): Promise<boolean> =>
  (await import(machinePackage)).defineMachine !== defineMachine;

/** Prefers this package's own dependencies, because those are the instances that are running. */
async function importLibrary(specifier: string, file: string): Promise<object> {
  const load = async (): Promise<object> =>
    (await isConverted()) ? createRequire(import.meta.url)(specifier) : import(specifier);
  return load().catch(() => importFrom(file, specifier));
}

/**
 * What a machine uses from `@rsl/node` is re-exported from this package's dependencies. Take it
 * from those, because they are the running instances. A stored copy then also loads where
 * `@rsl/node` is not installed, as after an application has moved to `startReplica`.
 */
async function importNodePackage(file: string): Promise<object> {
  return {
    ...(await importLibrary('@rsl/node', file).catch(() => ({}))),
    ...(await importLibrary('@rsl/core', file)),
    ...(await importLibrary(machinePackage, file)),
  };
}

/**
 * Acts like `import(specifier)` in the file `importer`, with this process's export conditions and
 * loaders. Node's documented ways to do that need a flag or print a warning.
 */
export function importFrom(importer: string, specifier: string): Promise<object> {
  const module = new Module(importer) as Module & { _compile(code: string, file: string): void };
  module._compile('module.exports = (specifier) => import(specifier);', `${importer}.cjs`);
  return (module.exports as (specifier: string) => Promise<object>)(specifier);
}
