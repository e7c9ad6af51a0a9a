/** Runs esbuild on a machine's module. */
import { basename, extname, join, relative, resolve, sep } from 'node:path';
import type * as Esbuild from 'esbuild';
import { ownProcessRequest, requestOf, variables } from '../copy.ts';
import type { TypeStripping } from '../type-stripping.ts';
import { asCompilerReads, asNodeStrips } from './compiler-options.ts';
import { type Import, ImportGraph } from './import-graph.ts';
import { findChecks, findPackageChecks } from './insert-checks.ts';
import { insertText } from './insert-text.ts';
import { packageNameOf, type Sources } from './sources.ts';

export interface Bundle {
  readonly code: string;
  readonly map: string;
  /** See `Copy`. */
  readonly requests: Record<string, string>;
  readonly graph: ImportGraph;
  /** The names by which `code` refers to its source files. */
  readonly inputs: readonly string[];
  /** The imports whose files the bundle lacks, because their names are computed. */
  readonly computedImports: readonly Esbuild.Message[];
}

const computedImportWarnings = {
  'unsupported-dynamic-import': 'warning',
  'unsupported-require-call': 'warning',
  'empty-glob': 'warning',
} as const;

/** esbuild accepts an import of any name from this, as it does not know what Node exports. */
const anyExports = "export * from 'node:util'; export default 0;";

const { meta } = variables;
const define = {
  'import.meta': meta,
  __filename: `${meta}.filename`,
  __dirname: `${meta}.dirname`,
  'Array.fromAsync': variables.fromAsync,
  process: variables.process,
  'global.process': variables.process,
  'globalThis.process': variables.process,
};

const commonOptions = {
  write: false,
  bundle: true,
  metafile: true,
  format: 'cjs',
  platform: 'node',
  // The inserted checks know no newer syntax, such as `using`.
  target: 'node20',
  supported: {
    // The guards see the promises of these only if they are compiled to `new Promise`.
    'async-await': false,
    'async-generator': false,
    'for-await': false,
    'dynamic-import': false,
  },
  external: ['@rsl/*'],
  define,
  // `sideEffects: false` in the application's package.json would drop the whole module.
  ignoreAnnotations: true,
  minifyWhitespace: true,
  charset: 'utf8',
  legalComments: 'none',
  sourcemap: 'external',
  sourcesContent: false,
  logLevel: 'silent',
  logOverride: computedImportWarnings,
} satisfies Esbuild.BuildOptions;

export class Bundler {
  /** For each of the application's files, the variables that seem to need `cache`. */
  readonly undeclaredCaches = new Map<string, readonly string[]>();
  readonly #esbuild: typeof Esbuild;
  readonly #sources: Sources;
  readonly #stripping: TypeStripping;
  readonly #external: readonly string[];
  /** The folder of a file that makes each request for an external package. */
  readonly #folders = new Map<string, string>();
  /** Whether imports are resolved with the `paths` of tsconfig.json. */
  #usesAliases = true;

  constructor(
    esbuild: typeof Esbuild,
    sources: Sources,
    stripping: TypeStripping,
    external: readonly string[],
  ) {
    this.#esbuild = esbuild;
    this.#sources = sources;
    this.#stripping = stripping;
    this.#external = external;
  }

  /** Rejects with esbuild's `BuildFailure`. */
  async bundle(): Promise<Bundle> {
    this.#usesAliases = !(await this.#stripping.appliesTo(this.#sources.module));
    const first = await this.#build([]).catch((error: Partial<Esbuild.BuildFailure>) => {
      const isUnresolved = error.errors?.some(({ text }) => text.startsWith('Could not resolve'));
      if (this.#usesAliases || isUnresolved !== true) throw error;
      // Node has no aliases, but the program may resolve them with a hook.
      this.#usesAliases = true;
      return this.#build([]);
    });
    const redirects = first.graph.redirectDuplicates();
    return redirects.length === 0 ? first : this.#build(redirects);
  }

  /** A failed build has no graph. So this builds again, with nothing in the files at fault. */
  async graphWithout(files: readonly string[]): Promise<ImportGraph> {
    return (await this.#build([], files)).graph;
  }

  /** Returns one file as JavaScript, with `variables` in place of what they stand for. */
  async transform(file: string): Promise<string> {
    const options = { sourcefile: file, loader: loaderOf(file), define, minifyWhitespace: true };
    const text = this.#sources.read(file);
    return (await this.#esbuild.transform(text, { ...options, target: 'node20' })).code;
  }

  async #build(redirects: readonly Import[], emptied: readonly string[] = []): Promise<Bundle> {
    const { folder, module } = this.#sources;
    const setup = (build: Esbuild.PluginBuild): void => {
      this.#keepExternal(build);
      redirect(build, redirects);
      build.onLoad({ filter: /./, namespace: 'file' }, ({ path }) =>
        emptied.includes(path) ? { contents: anyExports } : this.#load(path),
      );
    };
    // esbuild reads the `type` in package.json only for a file that it has resolved itself. It
    // does that first for an entry point, whose output is not used.
    const targets = new Set(redirects.map(({ file }) => file));
    const { metafile, outputFiles, warnings } = await this.#esbuild.build({
      ...commonOptions,
      ...(!this.#usesAliases && asNodeStrips),
      // As an entry point, the module would need code for its exports.
      stdin: { contents: `import ${JSON.stringify(`./${basename(module)}`)}`, resolveDir: folder },
      entryPoints: Array.from(targets, (file, i) => ({ in: file, out: `rsl-unused-${i}` })),
      entryNames: 'rsl-[name]',
      absWorkingDir: folder,
      outdir: folder,
      conditions: ['module-sync', ...customConditions()],
      plugins: [{ name: 'rsl', setup }],
    });
    const output = 'rsl-stdin.js';
    const [code = '', map = ''] = [output, `${output}.map`].map(
      (name) => outputFiles.find(({ path }) => path === join(folder, name))?.text,
    );
    const imports = metafile.outputs[output]?.imports ?? [];
    return {
      code,
      map,
      requests: Object.fromEntries(
        imports.map(({ path }) => [path, this.#folders.get(path) ?? '']),
      ),
      graph: new ImportGraph(this.#sources, metafile),
      inputs: Object.keys(metafile.inputs),
      computedImports: warnings.filter(({ id }) => id in computedImportWarnings),
    };
  }

  async #load(file: string): Promise<Esbuild.OnLoadResult | undefined> {
    const sources = this.#sources;
    const text = sources.read(file);
    if (!/^(\.[cm]?[jt]sx?)?$/.test(extname(file))) return undefined;
    const loader = loaderOf(file);
    if (!sources.isOwn(file)) return this.#loadFromPackage(file, text);
    // Its own `import.meta` tells the module's machines from those of imported files.
    let declarations = file === sources.module ? `var ${meta}=${variables.moduleMeta};` : '';
    if (await this.#usesProcess(file))
      declarations += `var ${variables.process}=${variables.ownProcess};`;
    const contents = await this.#edit(file, (code) => {
      const offset = /^\uFEFF?(#!.*\r?\n)?/.exec(code)?.[0].length ?? 0;
      const { insertions, undeclaredCaches } = findChecks(code);
      this.undeclaredCaches.set(relative(sources.folder, file), undeclaredCaches);
      return insertText(file, code, [{ offset, text: declarations }, ...insertions]);
    });
    // The build reports a syntax error, with its place.
    return contents === undefined ? { contents: text, loader } : { contents, loader: 'js' };
  }

  async #loadFromPackage(file: string, text: string): Promise<Esbuild.OnLoadResult | undefined> {
    // Parsing zod would slow down most starts, and it hides no error of a write.
    if (/\btry\s*[{/]/.test(text) && this.#sources.packageOf(file).name !== 'zod') {
      const contents = await this.#edit(file, (code) =>
        insertText(file, withoutSourceMap(code), findPackageChecks(code)),
      );
      if (contents !== undefined) return { contents, loader: 'js' };
    }
    const contents = withoutSourceMap(text);
    return contents === text ? undefined : { contents, loader: loaderOf(file) };
  }

  /** Applies `edit` to a file as plain JavaScript. Resolves with undefined for a syntax error. */
  async #edit(file: string, edit: (code: string) => string): Promise<string | undefined> {
    try {
      if (loaderOf(file) === 'js') return edit(this.#sources.read(file));
    } catch {
      // The file has newer syntax than the parser knows, such as decorators.
    }
    // Unlike a transform, a build reads the file's tsconfig.json.
    const options = {
      ...((await this.#stripping.appliesTo(file)) ? asNodeStrips : asCompilerReads(file)),
      entryPoints: [file],
      outfile: `${file}.js`,
      write: false,
      target: 'node20',
      // A package may have `assert { type: 'json' }`, which the parser refuses.
      supported: { 'import-assertions': false },
      sourcemap: 'inline',
      sourcesContent: false,
      charset: 'utf8',
      logLevel: 'silent',
    } satisfies Esbuild.BuildOptions;
    const compiled = await this.#esbuild.build(options).catch(() => undefined);
    return compiled && edit(compiled.outputFiles[0]?.text ?? '');
  }

  async #usesProcess(file: string): Promise<boolean> {
    if (!this.#sources.read(file).includes('process')) return false;
    return this.transform(file).then(
      (code) => code.includes(variables.process),
      () => true, // The syntax may need the tsconfig.json, which only the build reads.
    );
  }

  #keepExternal(build: Esbuild.PluginBuild): void {
    const sources = this.#sources;
    build.onResolve({ filter: /^[^./]/, namespace: 'file' }, async (args) => {
      const { kind, path: specifier, resolveDir } = args;
      if (specifier === 'process' || specifier === 'node:process')
        return sources.isOwn(args.importer) ? { path: ownProcessRequest, external: true } : null;
      // A name from `imports` in package.json may stand for a package.
      const alias =
        specifier.startsWith('#') &&
        (await build.resolve(specifier, { kind, resolveDir, namespace: 'alias' })).path;
      const target = alias ? sources.packageOf(alias).name : packageNameOf(specifier);
      if (!this.#external.includes(target ?? '')) return null;
      // Copy JSON, because a copy imports packages without the attribute that Node needs for it.
      if (args.with['type'] === 'json' || specifier.startsWith('@rsl/')) return null;
      const { name } = sources.packageOf(args.importer);
      const importer = sources.isInModulePackage(args.importer) ? '' : name;
      const isRequired = kind === 'require-call';
      const path = requestOf({ kind: isRequired ? 'require' : 'import', importer, specifier });
      this.#folders.set(path, relative(sources.folder, resolve(resolveDir)).replaceAll(sep, '/'));
      return isRequired ? { path, external: true } : { path, namespace: 'external' };
    });
    // Without this step, esbuild would take a package's whole namespace for its default export.
    build.onLoad({ filter: /./, namespace: 'external' }, ({ path }) => ({
      contents: `export * from "${path}"; export { default } from "${path}";`,
    }));
    build.onResolve({ filter: /./, namespace: 'external' }, ({ path }) => ({
      path,
      external: true,
    }));
  }
}

function redirect(build: Esbuild.PluginBuild, redirects: readonly Import[]): void {
  if (redirects.length === 0) return;
  build.onResolve({ filter: /./ }, ({ importer, kind, path }) => {
    const found = redirects.find(
      (one) => one.importer === importer && one.specifier === path && one.kind === kind,
    );
    return found && { path: found.file };
  });
}

/** A package's own source map would hide which of its files a line of the copy is from. */
function withoutSourceMap(text: string): string {
  const lastLine = text.trimEnd().lastIndexOf('\n') + 1;
  return text.startsWith('//# sourceMappingURL=', lastLine) ? text.slice(0, lastLine) : text;
}

const loaderOf = (file: string): Esbuild.Loader =>
  (extname(file).replace(/^\.[cm]?/, '') || 'js') as Esbuild.Loader;

/**
 * Returns the export conditions that this process was given with `--conditions`. `development`
 * turns on the library's contracts, and must not change the release.
 */
function customConditions(): string[] {
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ');
  const matches = flags.matchAll(/(?:^|\s)(?:-C|--conditions)[=\s]+"?([^\s"]+)/g);
  return Array.from(matches, ([, name = '']) => name).filter((name) => name !== 'development');
}
