/** Bundles a machine's module into a copy (see copy.ts), without evaluating any of it. */
import fs from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { RslError } from '@rsl/core';
import { coreModuleUrl, messageOf } from '@rsl/core/protocol';
import type { MachineSource } from '@rsl/machine/internal';
import type * as Esbuild from 'esbuild';
import { type Bundle, Bundler } from './bundle/bundler.ts';
import type { ImportGraph } from './bundle/import-graph.ts';
import { countMachines, mayStartNode, startsNode } from './bundle/module-syntax.ts';
import { releaseIdOf } from './bundle/release-id.ts';
import { Sources } from './bundle/sources.ts';
import { bundlerAdvice, type Copy, moduleError, nodeMajor, startsNodeProblem } from './copy.ts';
import { startEsbuild } from './dependencies.ts';
import { replaceFileLoaders } from './file-loaders.ts';
import { completeSourceMap } from './source-map.ts';
import { TypeStripping } from './type-stripping.ts';

export interface MadeCopy {
  readonly copy: Omit<Copy, 'needs'>;
  readonly graph: ImportGraph;
  /** The variables that seem to need `cache`, as in `prices in shop.ts`. */
  readonly undeclaredCaches: readonly string[];
}

let lastCopy: Promise<unknown> = Promise.resolve();

/** `file` is a real path. Rejects with RSL_INVALID_MACHINE or RSL_UNSUPPORTED_ENVIRONMENT. */
export function makeCopy(
  file: string,
  machine: MachineSource,
  external: readonly string[],
): Promise<MadeCopy> {
  // Make one copy at a time, because Jest loads only one instance of esbuild, and each copy ends by
  // stopping its instance.
  const made = lastCopy.then(() => runEsbuild(file, machine, external));
  lastCopy = made.then(
    () => {},
    () => {},
  );
  return made;
}

async function runEsbuild(
  file: string,
  machine: MachineSource,
  external: readonly string[],
): Promise<MadeCopy> {
  // A bundle of the whole application may have no esbuild to load.
  checkExcludesLibrary(file, [file]);
  let esbuild: typeof Esbuild | undefined;
  try {
    esbuild = startEsbuild();
    return await new CopyMaker(esbuild, file, machine, external).make();
  } catch (cause) {
    throw cause instanceof RslError ? cause : esbuildError(file, cause);
  } finally {
    await esbuild?.stop();
  }
}

class CopyMaker {
  readonly #esbuild: typeof Esbuild;
  readonly #sources: Sources;
  readonly #bundler: Bundler;
  readonly #machine: MachineSource;
  readonly #external: readonly string[];

  constructor(
    esbuild: typeof Esbuild,
    file: string,
    machine: MachineSource,
    external: readonly string[],
  ) {
    this.#esbuild = esbuild;
    this.#sources = new Sources(file);
    const stripping = new TypeStripping(file, machine.callers);
    this.#bundler = new Bundler(esbuild, this.#sources, stripping, external);
    this.#machine = machine;
    this.#external = external;
  }

  async make(): Promise<MadeCopy> {
    const sources = this.#sources;
    const bundle = await this.#bundler.bundle().catch((cause: unknown) => this.#fail(cause));
    await this.#checkModule();
    this.#checkComplete(bundle);
    const index = await this.#findIndex(this.#machine);
    const checks = await this.#compileChecks();
    const copy = {
      id: releaseIdOf(bundle, { checks, index }, sources),
      code: replaceFileLoaders(bundle.code),
      checks,
      nodeMajor,
      index,
      requests: bundle.requests,
      map: completeSourceMap(bundle.map, sources.folder, (file) => sources.isOwn(file)),
    };
    const undeclaredCaches = [...this.#bundler.undeclaredCaches]
      .flatMap(([file, names]) => names.map((name) => `${name} in ${file}`))
      .sort();
    return { copy, graph: bundle.graph, undeclaredCaches };
  }

  /** Starts from the source, because a built file would give each build another release ID. */
  async #compileChecks(): Promise<string> {
    // A build has it as a text file, because tools that shrink images delete `.ts` files.
    const checksFile = `./inserted-checks.${import.meta.url.endsWith('.ts') ? 'ts' : 'txt'}`;
    const source = fs.readFileSync(new URL(checksFile, import.meta.url), 'utf8');
    const options = {
      loader: 'ts',
      format: 'cjs',
      target: 'node20',
      minifyWhitespace: true,
    } as const;
    return (await this.#esbuild.transform(source, options)).code;
  }

  /** Evaluation would find a start too, but only after it has run the rest of a server's code. */
  async #checkModule(): Promise<void> {
    const { module, texts } = this.#sources;
    checkExcludesLibrary(module, [...texts.keys()]);
    const mayStart = mayStartNode(texts.get(module) ?? '');
    if (mayStart && (await this.#ask(startsNode))) throw moduleError(module, startsNodeProblem);
  }

  /**
   * Returns the place of `machine` among the machines of its module. Machines of earlier ticks may
   * come from an earlier evaluation of the module, by a hot reload or a test runner.
   */
  async #findIndex({ index, indexInTick }: MachineSource): Promise<number> {
    const count = index === 0 ? undefined : await this.#ask(countMachines);
    return count === undefined ? index : indexInTick % count;
  }

  /** Resolves with undefined if the module cannot be parsed on its own. */
  #ask<T>(question: (code: string) => T): Promise<T | undefined> {
    const answer = this.#bundler.transform(this.#sources.module).then(question);
    return answer.catch(() => undefined);
  }

  /** Many packages have a computed import or an addon that they can do without. */
  #checkComplete({ computedImports, graph }: Bundle): void {
    const sources = this.#sources;
    for (const message of computedImports) {
      const file = this.#fileOf(message);
      const problem = 'the name of an imported file is computed. Import it by a literal name';
      if (sources.isOwn(file)) throw this.#error(`${placeOf(message)}${problem}`, file, graph);
    }
    for (const { file, importer } of graph.imports) {
      if (!sources.isOwn(importer) || sources.isInModulePackage(file)) continue;
      const { folder, name } = sources.packageOf(file);
      if (fs.existsSync(join(folder, 'binding.gyp')))
        throw this.#error(`the package ${name} has an addon`, file, graph);
    }
  }

  async #fail(cause: unknown): Promise<never> {
    const { errors = [] } = cause as Partial<Esbuild.BuildFailure>;
    // Only a build that has run lists errors.
    if (errors[0] === undefined) throw cause;
    await this.#checkModule();
    const files = errors.map((error) => this.#fileOf(error));
    const graph = await this.#bundler.graphWithout(files).catch(() => undefined);
    // The graph lacks a faulty file that only another faulty file imports.
    const first = errors.find((error) => graph?.has(this.#fileOf(error))) ?? errors[0];
    const file = this.#fileOf(first);
    let problem = first.text;
    if (problem.startsWith('Top-level await')) {
      problem = 'it uses top-level await';
      if (this.#sources.isOwn(file)) problem += '. Move that code to the file that starts the node';
    } else if (/^Could not resolve "[^.]/.test(problem) && this.#sources.isOwn(file))
      problem += `. ${aliasAdvice}`;
    throw this.#error(`${placeOf(first)}${problem}`, file, graph, cause);
  }

  #fileOf({ location }: Esbuild.Message): string {
    return resolve(this.#sources.folder, location?.file ?? this.#sources.module);
  }

  #error(problem: string, file: string, graph?: ImportGraph, cause?: unknown): RslError {
    const advice = graph?.explain(file, this.#external) ?? '';
    return moduleError(this.#sources.module, `cannot be copied: ${problem}${advice}`, cause);
  }
}

const aliasAdvice =
  'If that is a package, install it. If it is a path alias, add it to compilerOptions.paths in ' +
  'the nearest tsconfig.json, as in "@/*": ["./src/*"]; the aliases of Vite, Jest and referenced ' +
  'projects do not apply. In the output of tsc, replace the aliases with tsc-alias.';

const placeOf = ({ location }: Esbuild.Message): string =>
  location ? `${location.file}:${location.line}: ` : '';

/** The running library has no URL in a CommonJS bundle, and that of its file in any other. */
function checkExcludesLibrary(module: string, files: readonly string[]): void {
  const isLibrary = (file: string): boolean => pathToFileURL(file).href === coreModuleUrl;
  if (!coreModuleUrl.startsWith('bundle:') && !files.some(isLibrary)) return;
  const problem = 'includes the code of the @rsl packages. Import them by name';
  throw moduleError(module, `${problem}. ${bundlerAdvice}`);
}

function esbuildError(file: string, cause: unknown): RslError {
  const advice =
    (cause as NodeJS.ErrnoException).code === 'ERR_ACCESS_DENIED'
      ? 'Start Node without --permission, or add --allow-child-process and let it read node_modules'
      : 'Run npm install on this platform, with optional dependencies, and allow child processes';
  const problem = `cannot run esbuild to copy the machine's module ${file} (${messageOf(cause)})`;
  return new RslError('RSL_UNSUPPORTED_ENVIRONMENT', `${problem}. ${advice}`, { cause });
}
