/** The tsup configuration that every published package shares. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import type { Options } from 'tsup';
import { restoreConstants } from './restore-constants.ts';

/** These are not published, so their code and types are inlined into the packages that use them. */
const privatePackages = [
  '@rsl/addon',
  '@rsl/bytes',
  '@rsl/contracts',
  '@rsl/certificates',
  '@rsl/platform',
  '@rsl/scheduling',
  '@rsl/storage',
  '@rsl/peering',
];

export type PackageBuildOptions = {
  /** Maps each entry point's name (its path below dist/production) to its source file. */
  readonly entry: Readonly<Record<string, string>>;
  /** Dependencies to bundle. Their licences are copied to dist/licenses. */
  readonly bundle?: readonly string[];
  /** Maps the name of each file that is copied next to the entry points to its source file. */
  readonly assets?: Readonly<Record<string, string>>;
  readonly esbuildPlugins?: Options['esbuildPlugins'];
};

/**
 * Builds the folder that `tsup --out-dir` names: dist/production (without contracts),
 * dist/development (with them) or dist/types.
 */
export function createBuildConfig(
  buildOptions: PackageBuildOptions,
): (commandLine: Options) => Options {
  return ({ outDir }) => {
    if (outDir === 'dist/production') return configureJavaScript('production', buildOptions);
    if (outDir === 'dist/development') return configureJavaScript('development', buildOptions);
    if (outDir === 'dist/types') return configureDeclarations(buildOptions);
    throw new Error(`cannot build the folder ${outDir}; run \`npm run build\``);
  };
}

/**
 * TypeScript 7 emits the declarations, and tsup only bundles them. Given the sources, tsup would
 * take ten times as long, because it compiles them again for each folder with an entry point.
 */
function configureDeclarations({ entry }: PackageBuildOptions): Options {
  const root = resolve('../..');
  // Git and all tools ignore this folder.
  const outDir = resolve('.turbo/declarations');
  const declarationOf = (source: string): string =>
    join(outDir, relative(root, source)).replace(/\.ts$/, '.d.ts');
  const inlined = privatePackages.flatMap(entryPointsOf);
  const project = {
    extends: resolve('tsconfig.json'),
    include: [],
    files: Object.values(entry).map((source) => resolve(source)),
    compilerOptions: {
      noEmit: false,
      // `npm run typecheck` reports type errors.
      noCheck: true,
      declaration: true,
      emitDeclarationOnly: true,
      rootDir: root,
      outDir,
      // Read other packages' declarations instead of their sources.
      customConditions: [],
      paths: Object.fromEntries(inlined.map(([name, file]) => [name, [file]])),
    },
  };
  rmSync(outDir, { recursive: true, force: true });
  mkdirSync(outDir, { recursive: true });
  writeFileSync(join(outDir, 'tsconfig.json'), JSON.stringify(project));
  const tsc = join(root, 'node_modules/typescript7/bin/tsc');
  execFileSync(process.execPath, [tsc, '-p', outDir], { stdio: 'inherit' });

  const declarations = Object.entries(entry).map(([name, file]) => [name, declarationOf(file)]);
  const paths = Object.fromEntries(inlined.map(([name, file]) => [name, [declarationOf(file)]]));
  return {
    entry: Object.fromEntries(declarations),
    format: 'esm',
    clean: true,
    silent: true,
    dts: { only: true, compilerOptions: { customConditions: [], paths } },
  };
}

/** Returns the import specifier and the source file of each entry point of a private package. */
function entryPointsOf(name: string): (readonly [string, string])[] {
  const folder = resolve('../../packages', basename(name));
  const manifest = readFileSync(join(folder, 'package.json'), 'utf8');
  const { exports } = JSON.parse(manifest) as { exports: Record<string, string> };
  return Object.entries(exports).map(([path, file]) => [name + path.slice(1), join(folder, file)]);
}

function configureJavaScript(
  name: 'development' | 'production',
  buildOptions: PackageBuildOptions,
): Options {
  const bundle = buildOptions.bundle ?? [];
  return {
    entry: { ...buildOptions.entry },
    format: ['esm'],
    platform: 'node',
    target: 'node26',
    sourcemap: true,
    // esbuild inlines the empty contracts after dropping unused code, so a second pass is needed.
    // That pass takes most of the time and removes only dead code, so `npm start` skips it.
    treeshake: name === 'production' && process.env['RSL_KEEP_DEAD_CODE'] !== '1',
    clean: true,
    silent: true,
    // Contract calls can be removed only if their package is inlined as source.
    noExternal: [
      ...privatePackages,
      ...bundle.map((dependency) => new RegExp(`^${dependency}(/|$)`)),
    ],
    define: { CONTRACTS: String(name === 'development') },
    esbuildPlugins: buildOptions.esbuildPlugins ?? [],
    plugins: name === 'production' ? [restoreConstants] : [],
    esbuildOptions(options) {
      options.minifySyntax = name === 'production';
      options.legalComments = 'inline';
    },
    async onSuccess() {
      for (const [target, file] of Object.entries(buildOptions.assets ?? {}))
        copyFileSync(file, join('dist', name, target));
      for (const dependency of bundle) {
        mkdirSync('dist/licenses', { recursive: true });
        const directory = `node_modules/${dependency}`;
        const license = readdirSync(directory).find((file) => file.startsWith('LICENSE'));
        copyFileSync(`${directory}/${license}`, `dist/licenses/${dependency}.txt`);
      }
    },
  };
}
