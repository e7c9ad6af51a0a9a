/** Evaluates a copy of a release (see copy.ts), with guards in place of the clocks. */
import Module, { createRequire, isBuiltin } from 'node:module';
import { basename, dirname, relative, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import vm from 'node:vm';
import { messageOf } from '@rsl/core/protocol';
import {
  type AnyDefinition,
  callSitesOf,
  checkSupport,
  collectDefinitions,
  type CopyGuards,
  definitionOfCopy,
  type Guard,
  GuardError,
  type LoadedRelease,
  type Source,
} from '@rsl/machine/internal';
import { packageNameOf } from './bundle/sources.ts';
import {
  type Copy,
  isEarlyCopy,
  ownProcessRequest,
  startFunctions,
  startsNodeProblem,
  variables,
} from './copy.ts';
import { earlyChecks } from './early-checks.ts';
import { createFileLoaders } from './file-loaders.ts';
import { createGlobalScope } from './global-scope.ts';
import { mayIgnoreWrites } from './ignored-writes.ts';
import type { Imports } from './imports.ts';
import type { CheckHooks, createChecks } from './inserted-checks.ts';
import { hashesSqlIn } from './library-needs.ts';
import { findOwnContext } from './own-context.ts';
import { CopySourceMap, type SourcePosition } from './source-map.ts';

/** The file name in `import.meta` of every file but the module. */
const importedFileName = 'rsl-imported-file.js';
/** lodash reads the clock whenever it wraps a function, as in `curry`, but only to save work. */
const lodashFile = /node_modules[\\/]lodash\b/;

/** The message continues a sentence about the module. */
export class LoadError extends Error {
  /** The source file whose code has failed. */
  file: string | undefined;
}

export interface LoadOptions {
  /** The application's module. */
  readonly file: string;
  readonly imports: Imports;
  /** False for an earlier release, whose lines would mislead a debugger. */
  readonly matchesSources: boolean;
}

/** Throws a LoadError. */
export function loadCopy(copy: Copy, options: LoadOptions): LoadedRelease {
  const script = new CopyScript(copy, options);
  const mapStack = (error: unknown): void => {
    const callers = script.map.mapStack(error);
    // A stack that was mapped before has no positions left.
    if (callers.length === 0 || !(error instanceof GuardError)) return;
    const own = callers.find(({ isOwn }) => isOwn);
    const place = own && placeOf(own, options.file);
    error.locate({ place, packages: packagesOf(callers), mentionsExternal: true });
  };
  const hashesSql = hashesSqlIn(copy);
  // The version that began to hash SQL also changed the views of the state.
  const rules = hashesSql ? 'copy' : 'earlier-copy';
  let throwsOnWrites: boolean | undefined;
  // An earlier copy may not report the errors that it catches.
  const throwsOnFrozenWrites = (): boolean =>
    (throwsOnWrites ??= rules === 'copy' && !mayIgnoreWrites(copy, script.map));
  const release = { isEarly: isEarlyCopy(copy), hashesSql, mapStack, throwsOnFrozenWrites };
  const reload = (): LoadedRelease => {
    const definition = definitionOfCopy((guards) => script.evaluate(guards), mapStack, rules);
    return { ...release, kind: 'copy', definition, reload };
  };
  return reload();
}

const placeOf = ({ file, line }: SourcePosition, module: string): string =>
  `${relative(dirname(module), file)}:${line}`;

/** `callers` starts with the innermost. Returns undefined if that is in the application's code. */
function packagesOf(callers: readonly SourcePosition[]) {
  const end = callers.findIndex(({ isOwn }) => isOwn);
  const names = callers
    .slice(0, end === -1 ? undefined : end)
    .map(({ file }) =>
      packageNameOf(file.replaceAll(sep, '/').split('node_modules/').at(-1) ?? ''),
    );
  const [inner, outer] = [names[0], names.at(-1)];
  return inner === undefined || outer === undefined ? undefined : { inner, outer };
}

type Compiled = (fallback: object) => (...parameters: unknown[]) => () => void;

class CopyScript {
  readonly map: CopySourceMap;
  readonly #copy: Copy;
  readonly #options: LoadOptions;
  #compiled: { readonly names: readonly string[]; readonly run: Compiled } | undefined;
  /** The first error of an evaluation. A refusal counts even if the code has caught it. */
  #failure: { readonly error: unknown; readonly at: SourcePosition | undefined } | undefined;

  constructor(copy: Copy, options: LoadOptions) {
    this.map = new CopySourceMap(copy, dirname(options.file));
    this.#copy = copy;
    this.#options = options;
  }

  evaluate(guards: CopyGuards): AnyDefinition {
    let definitions: AnyDefinition[] = [];
    this.#failure = undefined;
    try {
      definitions = collectDefinitions(() => this.#run(guards));
    } catch (error) {
      this.#failure ??= { error, at: undefined };
    }
    this.#throwIfFailed();
    const definition = definitions.filter(
      ({ module }) => module !== undefined && !String(module).endsWith(importedFileName),
    )[this.#copy.index];
    if (definition !== undefined) return definition;
    throw new LoadError(
      'does not define this machine at its top level. Call defineMachine there, and not in a ' +
        'function. Pass whatever is local to a node to startNode, as `effects` or `store`. If ' +
        'the module was evaluated twice, as by a hot reload, restart the process. If a bundler ' +
        'has written the module, see docs/guide/toolchains.md',
    );
  }

  #throwIfFailed(): void {
    if (this.#failure === undefined) return;
    const { error: cause } = this.#failure;
    const callers = this.map.mapStack(cause);
    const at = this.#failure.at ?? callers[0];
    let shown = at;
    if (cause instanceof GuardError) {
      cause.locate({ place: undefined, packages: packagesOf(callers), mentionsExternal: false });
      shown = callers.find(({ isOwn }) => isOwn) ?? at;
    }
    const place = shown ? `${placeOf(shown, this.#options.file)}: ` : '';
    const error = new LoadError(`cannot be loaded: ${place}${messageOf(cause)}`, { cause });
    throw Object.assign(error, { file: at?.file });
  }

  #run(guards: CopyGuards): void {
    const checks = this.#loadChecks();
    // The checks of an earlier release may lack these.
    const hooks = checks as Partial<CheckHooks>;
    guards.beginCall = hooks.__rslBeginCall;
    const load = (run: () => void, path?: string): void => {
      guards.load(run, (source, refusal, guard) => this.#checkRead(source, refusal, guard, path));
      guards.endLoad(() => hooks.__rslEndLoad?.());
    };
    const require = this.#createRequire(guards);
    for (const process of [guards.ownProcess, guards.globals['process']])
      Object.assign(process as object, { getBuiltinModule: getBuiltinWith(require) });
    const isEarlierCopy = !hashesSqlIn(this.#copy);
    const { fallback, parameters } = createGlobalScope(guards, /* hasStorage */ isEarlierCopy);
    const scope: Record<string, unknown> = {
      ...parameters,
      ...createFileLoaders(load),
      ...checks,
      require,
      [variables.meta]: metaOf(importedFileName),
      [variables.moduleMeta]: metaOf(basename(this.#options.file)),
      [variables.process]: require('process'),
      [variables.ownProcess]: require(ownProcessRequest),
      [variables.fromAsync]: guards.guardAsync('Array.fromAsync', Reflect.get(Array, 'fromAsync')),
    };
    const { names, run } = (this.#compiled ??= this.#compile(Object.keys(scope)));
    load(run(fallback)(...names.map((name) => scope[name])));
  }

  #loadChecks(): Record<string, unknown> {
    if (isEarlyCopy(this.#copy)) return earlyChecks;
    const module = { exports: {} as { createChecks: typeof createChecks } };
    const options = { filename: 'rsl-checks.js', parsingContext: findOwnContext() };
    vm.compileFunction(this.#copy.checks, ['module'], options)(module);
    return module.exports.createChecks(checkSupport);
  }

  #compile(names: readonly string[]) {
    // The innermost function lets the code declare a name that is also a parameter.
    const body = [
      `with (__rsl) return (${names.join()}) => (function () { "use strict";`,
      this.#copy.code,
      '});',
      this.#options.matchesSources ? this.map.createComment() : '',
    ].join('\n');
    const options = { filename: this.map.script };
    // V8's compilation cache would hold the code after its release is dropped. V8 does not cache a
    // function with `contextExtensions`. On Bun, `compileFunction` gives wrong line numbers.
    const uncached = { parsingContext: findOwnContext(), contextExtensions: [Object.create(null)] };
    const run: unknown =
      process.versions['bun'] === undefined
        ? vm.compileFunction(body, ['__rsl'], { ...options, ...uncached })
        : vm.runInThisContext(`(function (__rsl) { ${body}\n})`, options);
    return { names, run: run as Compiled };
  }

  /**
   * Only a package may take a fixed value, because the application would mistake it for a real one.
   * For the same reason, the application may not ask a package for the time.
   */
  #checkRead(source: Source, refusal: Error, guard: Guard, loadingPath?: string): void {
    // This saves decoding the source map at most starts.
    if (loadingPath !== undefined && this.map.isPackageFile(loadingPath)) return;
    const sites = callSitesOf(guard);
    if (sites[0]?.getFileName() !== this.map.script) return; // An external package.
    const callers: SourcePosition[] = [];
    for (const site of sites) {
      const isInCopy = site.getFileName() === this.map.script;
      // The frames beyond this one have only required the file that is loading.
      if (!isInCopy && callers.length > 0) break;
      const caller =
        isInCopy && this.map.find(site.getLineNumber() ?? 1, site.getColumnNumber() ?? 1);
      if (caller) callers.push(caller);
    }
    const asksForTime = source === 'time' && !lodashFile.test(callers[0]?.file ?? '');
    const own = (asksForTime ? callers : callers.slice(0, 1)).find((caller) => caller.isOwn);
    if (own !== undefined) this.#refuse(refusal, own);
  }

  #refuse(error: unknown, at?: SourcePosition): never {
    this.#failure ??= { error, at };
    throw error;
  }

  #createRequire(guards: CopyGuards): (request: string) => unknown {
    const start = (): never => this.#refuse(new Error(`it ${startsNodeProblem}`));
    const require = (request: string): unknown => {
      if (request === ownProcessRequest) return guards.guardAsync('process', guards.ownProcess);
      const name = request.replace(/^node:/, '');
      if (isBuiltin(request))
        return guards.guardAsync(name, modules[name] ?? createRequire(import.meta.url)(request));
      const getExports = this.#options.imports.get(request);
      if (getExports === undefined) return this.#failRequest(request, guards);
      const starts = startFunctions.get(request);
      if (starts === undefined) return getExports();
      const refusals = Object.fromEntries(starts.map((startName) => [startName, start]));
      return guards.guardAsync(request, { ...(getExports() as object), ...refusals });
    };
    // The real `createRequire` would lead to unguarded modules, and to files outside the copy.
    const module = Object.assign({}, Module, { createRequire: () => require });
    const modules: Record<string, object> = { ...guards.modules, module };
    return require;
  }

  /** A package may look for an optional dependency, but must not miss one of its own files. */
  #failRequest(request: string, guards: CopyGuards): never {
    const message = `Cannot find module '${request}' in the copy of the machine's code`;
    const isOwnFile = /^\.|[\\/]rsl-release[\\/]/.test(request) && !request.endsWith('.node');
    if (!isOwnFile || Object.hasOwn(this.#copy.requests, request))
      throw Object.assign(new GuardError('import', message), { code: 'MODULE_NOT_FOUND' });
    try {
      return guards.refuseImport(message);
    } catch (error) {
      return this.#refuse(error);
    }
  }
}

const getBuiltinWith = (require: (request: string) => unknown) => (name: string) =>
  isBuiltin(name) ? require(name) : undefined;

/** The folder does not exist, because a file next to the module is not part of the release. */
function metaOf(name: string): object {
  const filename = resolve('/rsl-release', name);
  return { url: pathToFileURL(filename).href, filename, dirname: dirname(filename) };
}
