/** Bundles a machine's module into a copy (see copy.ts), without evaluating any of it. */
import fs from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { basename, dirname, extname, join, relative, sep } from 'node:path';
import { RslError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import type { MachineSource } from '@rsl/machine/internal';
import type * as Esbuild from 'esbuild';
import { type Copy, metaNames, requestOf } from './copy.ts';

export const moduleError = (file: string, problem: string, cause?: unknown): RslError =>
  new RslError('RSL_INVALID_MACHINE', `the machine's module ${file} ${problem}`, { cause });

export const startsNodeProblem =
  'also starts a node, which would happen again whenever its code is loaded. Move ' +
  'defineMachine to a file of its own, and import that file where you start the node. With a ' +
  'bundler, make that file a separate entry point';

/** `file` is a real path. Rejects with RSL_INVALID_MACHINE or RSL_UNSUPPORTED_ENVIRONMENT. */
export async function makeCopy(file: string, machine: MachineSource): Promise<Copy> {
  let source = '';
  let outputs: Esbuild.OutputFile[];
  try {
    source = fs.readFileSync(file, 'utf8');
    // A bundle of the whole application may have no esbuild to load.
    checkExcludesLibrary(file, source);
    outputs = await bundle(file, source).catch((cause: unknown) => {
      // Only a build that has run lists errors.
      throw cause instanceof Error && 'errors' in cause ? cause : esbuildError(file, cause);
    });
  } catch (cause) {
    throw cause instanceof RslError ? cause : bundlingError(file, source, cause);
  }
  const [code = '', map = ''] = ['.js', '.map'].map(
    (extension) => outputs.find(({ path }) => path.endsWith(extension))?.text,
  );
  checkExcludesLibrary(file, code);
  if (startsNode(code)) throw moduleError(file, startsNodeProblem);
  return { code, index: findIndex(machine, source), map };
}

/**
 * Returns the place of `machine` among the machines of its module. If the module names itself only
 * in calls of `defineMachine` outside any function, machines of earlier ticks come from an earlier
 * evaluation of it, by a hot reload or a test runner. Otherwise they may come from a function.
 */
function findIndex(machine: MachineSource, source: string): number {
  const [count = 0, ...otherCounts] = [
    /^export (const [\w$]+ =|default) defineMachine\(/gm,
    /\bdefineMachine[(<]/g,
    /\bmodule: *(import\.meta\.url|__filename)\b/g,
    /\bimport\.meta\b|\b__filename\b/g,
  ].map((pattern) => source.match(pattern)?.length ?? 0);
  const isPlain = count > 0 && otherCounts.every((other) => other === count);
  return isPlain ? machine.indexInTick % count : machine.index;
}

/** `defineMachine` sets this property, whose name survives minification. */
function checkExcludesLibrary(file: string, code: string): void {
  if (!/\bcoreModuleUrl\b/.test(code) || !code.includes('RSL_INVALID_MACHINE')) return;
  throw moduleError(
    file,
    'includes the code of the @rsl packages. Import them by name; with a bundler, mark @rsl/* ' +
      "as external, and make the machine's module a separate entry point",
  );
}

/** Looks only at what the code takes from @rsl/node, as a graph may have a `startNode` too. */
function startsNode(code: string): boolean {
  const imports = code.matchAll(/([\w$]+|\{[^{}]*\})=(?:[\w$]+\()?require\("@rsl\/node"\)/g);
  return [...imports].some(([, binding = '']) =>
    ['startNode', 'startHost'].some((name) =>
      binding.startsWith('{') ? binding.includes(name) : code.includes(`${binding}.${name}`),
    ),
  );
}

function esbuildError(file: string, cause: unknown): RslError {
  const advice =
    (cause as NodeJS.ErrnoException).code === 'ERR_ACCESS_DENIED'
      ? 'Start Node without --permission, or add --allow-child-process and let it read node_modules'
      : 'Run npm install on this platform, with optional dependencies, and allow child processes';
  const problem = `cannot run esbuild to copy the machine's module ${file} (${messageOf(cause)})`;
  return new RslError('RSL_UNSUPPORTED_ENVIRONMENT', `${problem}. ${advice}`, { cause });
}

function bundlingError(file: string, source: string, cause: unknown): RslError {
  const [first] = (cause as Partial<Esbuild.BuildFailure>).errors ?? [];
  const { id = '', location, text = messageOf(cause) } = first ?? {};
  const place = location ? `${location.file}:${location.line}: ` : '';
  const fail = (problem: string): RslError =>
    moduleError(file, `cannot be copied: ${place}${problem}`, cause);
  if (text.startsWith('Top-level await')) {
    if (/\bstart(Node|Host)\(/.test(source)) return moduleError(file, startsNodeProblem);
    return fail('it uses top-level await. Move that code to the file that starts the node');
  }
  if (id in computedImportErrors)
    return fail('the name of an imported file is computed. Import it by a literal name');
  return fail(`${text}. The module and the files that it imports must be readable and valid`);
}

/** The copy would lack a file that is imported in one of these ways. */
const computedImportErrors = {
  'unsupported-dynamic-import': 'error',
  'unsupported-require-call': 'error',
  'empty-glob': 'error',
} as const;

async function bundle(file: string, source: string): Promise<Esbuild.OutputFile[]> {
  const folder = dirname(file);
  const meta = metaNames.current;
  const esbuild = loadEsbuild();
  try {
    const { outputFiles } = await esbuild.build({
      // As an entry point, `index.ts` would give the name of its folder to a variable.
      stdin: { contents: `import ${JSON.stringify(`./${basename(file)}`)}`, resolveDir: folder },
      absWorkingDir: folder,
      outfile: join(folder, 'rsl-release.js'),
      write: false,
      bundle: true,
      format: 'cjs',
      platform: 'node',
      target: 'node20',
      supported: { 'dynamic-import': false },
      conditions: customConditions(),
      banner: { js: '"use strict";' },
      define: { 'import.meta': meta, __filename: `${meta}.filename`, __dirname: `${meta}.dirname` },
      // `sideEffects: false` in the application's package.json would drop the whole module.
      ignoreAnnotations: true,
      minifyWhitespace: true,
      legalComments: 'none',
      sourcemap: 'external',
      sourcesContent: false,
      logLevel: 'silent',
      logOverride: computedImportErrors,
      plugins: [markModule(file, source), excludePackages(folder)],
    });
    return outputFiles;
  } finally {
    await esbuild.stop();
  }
}

/**
 * Loads a private instance of esbuild, whose child process can be stopped without affecting the
 * application. Bundlers do not follow this call, so a bundled client does not include esbuild.
 */
function loadEsbuild(): typeof Esbuild {
  const load = createRequire(import.meta.url);
  const path = load.resolve('esbuild');
  const shared = load.cache[path];
  delete load.cache[path];
  try {
    return load(path) as typeof Esbuild;
  } finally {
    if (shared === undefined) delete load.cache[path];
    else load.cache[path] = shared;
  }
}

/** Returns the export conditions that this process was given with `--conditions`. */
function customConditions(): string[] {
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ');
  const matches = flags.matchAll(/(?:^|\s)(?:-C|--conditions)[=\s]+"?([^\s"]+)/g);
  return Array.from(matches, ([, condition = '']) => condition);
}

/** Gives the module its own `import.meta`, to tell its machines from those of imported files. */
const markModule = (file: string, source: string): Esbuild.Plugin => ({
  name: 'mark-module',
  setup(build) {
    const declaration = `var ${metaNames.current}=${metaNames.module};`;
    const contents = source.replace(/^\uFEFF?(#!.*\r?\n)?/, `$1${declaration}`);
    const loader = extname(file) === '' ? 'js' : 'default';
    build.onLoad({ filter: /./, namespace: 'file' }, ({ path }) =>
      path === file ? { contents, loader } : undefined,
    );
  },
});

/** Returns the folder of the installed package that contains `path`, if there is one. */
const packageOf = (path: string): string | undefined =>
  /^.*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/.exec(path)?.[0];

const excludePackages = (moduleFolder: string): Esbuild.Plugin => ({
  name: 'exclude-packages',
  setup(build) {
    const nested = Symbol('nested');
    build.onResolve({ filter: /^[^./]/ }, async (args) => {
      const { importer, kind, namespace, path, pluginData, resolveDir } = args;
      if (pluginData === nested) return undefined;
      if (namespace === 'package' || isBuiltin(path) || path.startsWith('@rsl/'))
        return { path, external: true };
      const found = await build.resolve(path, { importer, kind, resolveDir, pluginData: nested });
      const owner = packageOf(found.path);
      // The application may itself be an installed package.
      if (owner === undefined || owner === packageOf(importer)) return undefined;
      // Copy JSON, because a copy imports packages without the attribute that Node needs for it.
      if (extname(found.path) === '.json') return undefined;
      const folder = relative(moduleFolder, resolveDir).replaceAll(sep, '/');
      return kind === 'require-call'
        ? { path: requestOf({ kind: 'require', folder, specifier: path }), external: true }
        : { path: requestOf({ kind: 'import', folder, specifier: path }), namespace: 'package' };
    });
    // Without this step, esbuild would take a package's whole namespace for its default export.
    build.onLoad({ filter: /./, namespace: 'package' }, ({ path }) => ({
      contents: `export * from "${path}"; export { default } from "${path}";`,
    }));
  },
});
