/** Evaluates a copy of a release (see copy.ts), with guards in place of the clocks. */
import Module, { createRequire, isBuiltin, SourceMap } from 'node:module';
import { basename, dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import vm from 'node:vm';
import { messageOf } from '@rsl/core/protocol';
import { defineMachine } from '@rsl/machine';
import {
  collectDefinitions,
  createGuards,
  type LoadedRelease,
  runWithoutClocks,
} from '@rsl/machine/internal';
import { type Copy, metaNames, parseRequest, releaseIdOf, requestsOf } from './copy.ts';
import { startsNodeProblem } from './make-copy.ts';

/** The file name in `import.meta` of every file but the module. */
const importedFileName = 'rsl-imported-file.js';

/**
 * Imports the packages that `copy` uses, from the application whose module is `file`. Returns a
 * function that evaluates the copy. Only that function fails if a package is missing. Its errors
 * continue a sentence about the module.
 */
export async function prepareCopy(copy: Copy, file: string): Promise<() => LoadedRelease> {
  const { globals, modules } = createGuards();
  const imports = new Map<string, () => unknown>();
  for (const request of requestsOf(copy))
    imports.set(request, await settle(importFor(request, file, modules)));
  const require = (request: string): unknown => {
    const getExports = imports.get(request);
    if (getExports === undefined) throw new Error(`${request} is not part of the copy`);
    return getExports();
  };
  const filename = `rsl-release-${releaseIdOf(copy)}.js`;
  const mapStack = createStackMapper(copy, filename, dirname(file));
  const scope = {
    ...globals,
    require,
    [metaNames.module]: metaOf(basename(file)),
    [metaNames.current]: metaOf(importedFileName),
  };
  const run = (): void => {
    // Unlike `vm.compileFunction` on Bun, this keeps the line numbers that the source map has.
    const source = `(function (${Object.keys(scope).join()}) {${copy.code}\n})`;
    const script = vm.runInThisContext(source, { filename }) as (...values: unknown[]) => void;
    runWithoutClocks('its top-level code', () => script(...Object.values(scope)));
  };
  return () => {
    let definitions: LoadedRelease['definition'][];
    try {
      definitions = collectDefinitions(run);
    } catch (cause) {
      mapStack(cause);
      throw new Error(`cannot be loaded: ${messageOf(cause)}`, { cause });
    }
    const definition = definitions.filter(
      ({ module }) => module !== undefined && !String(module).endsWith(importedFileName),
    )[copy.index];
    if (definition !== undefined) return { definition, isCopy: true, mapStack };
    throw new Error(
      'does not define this machine at its top level. Call defineMachine there, and not in a ' +
        'function. Pass whatever is local to a node to startNode, as `effects` or `store`. If ' +
        'the module was evaluated twice, as by a hot reload, restart the process',
    );
  };
}

/** The folder does not exist, because a file next to the module is not part of the release. */
function metaOf(name: string): object {
  const filename = resolve('/rsl-release', name);
  return { url: pathToFileURL(filename).href, filename, dirname: dirname(filename) };
}

/** Returns a function that returns the result of `promise`, or throws its error. */
const settle = (promise: Promise<unknown>): Promise<() => unknown> =>
  promise.then(
    (value) => () => value,
    (error: unknown) => () => {
      throw error;
    },
  );

async function importFor(
  request: string,
  file: string,
  guardedModules: Readonly<Record<string, object>>,
): Promise<unknown> {
  if (isBuiltin(request))
    return guardedModules[request.replace(/^(node:)?/, 'node:')] ?? createRequire(file)(request);
  if (request.startsWith('@rsl/')) return importLibrary(request, file);
  const { folder = '', kind = 'require', specifier = request } = parseRequest(request) ?? {};
  const load = async (importer: string): Promise<unknown> =>
    kind === 'require'
      ? createRequire(importer)(specifier)
      : { ...(await importFrom(importer, specifier)), __esModule: true };
  try {
    // The folder of an earlier release's file may be gone.
    return await load(resolve(dirname(file), folder, basename(file))).catch((error: unknown) =>
      folder === '' ? Promise.reject(error) : load(file),
    );
  } catch (cause) {
    const problem = `the package ${specifier} cannot be imported (${messageOf(cause)})`;
    throw new Error(`${problem}; install it`, { cause });
  }
}

/** Bundlers would follow a literal name in `import()`, and keep all of the package in a client. */
const machinePackage = '@rsl/machine';

/** Prefers this package's own dependencies, because those are the instances that are running. */
async function importLibrary(specifier: string, file: string): Promise<object> {
  // In a CommonJS project, tsx converts the library, and `import` then gives a second instance.
  const isConverted = (await import(machinePackage)).defineMachine !== defineMachine;
  const load = async (): Promise<object> =>
    isConverted ? createRequire(import.meta.url)(specifier) : import(specifier);
  const exports = await load().catch(() => importFrom(file, specifier));
  const refuse = (): never => {
    throw new Error(`it ${startsNodeProblem}`);
  };
  return specifier === '@rsl/node' ? { ...exports, startNode: refuse, startHost: refuse } : exports;
}

/**
 * Acts like `import(specifier)` in the file `importer`, with this process's export conditions and
 * loaders. Node's documented ways to do that need a flag or print a warning.
 */
function importFrom(importer: string, specifier: string): Promise<object> {
  const module = new Module(importer) as Module & { _compile(code: string, file: string): void };
  module._compile('module.exports = (specifier) => import(specifier);', `${importer}.cjs`);
  return (module.exports as (specifier: string) => Promise<object>)(specifier);
}

/** Returns a function that points the stacks of an error and its causes to the source files. */
function createStackMapper(copy: Copy, filename: string, folder: string): (error: unknown) => void {
  const position = new RegExp(`${filename}:(\\d+):(\\d+)`, 'g');
  let map: SourceMap | undefined;
  const toSource = (text: string, line: string, column: string): string => {
    map ??= new SourceMap(JSON.parse(copy.map));
    const entry = map.findEntry(Number(line) - 1, Number(column) - 1);
    if (!('originalSource' in entry)) return text;
    const { originalColumn, originalLine, originalSource } = entry;
    const source = join(folder, decodeURI(originalSource));
    return `${source}:${originalLine + 1}:${originalColumn + 1}`;
  };
  return (error) => {
    try {
      const seen = new Set<Error>();
      for (let next = error; next instanceof Error && !seen.has(next); next = next.cause) {
        seen.add(next);
        if (next.stack?.includes(filename)) next.stack = next.stack.replace(position, toSource);
      }
    } catch {
      // The error may be frozen, or the map damaged. An unmapped stack must not hide the error.
    }
  };
}
