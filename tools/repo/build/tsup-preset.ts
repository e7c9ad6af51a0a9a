/** The tsup configuration that every published package shares. */
import { copyFileSync, mkdirSync, readdirSync } from 'node:fs';
import type { Options } from 'tsup';

export type PackageBuildOptions = {
  /** Maps each entry point's name (its path below dist/production) to its source file. */
  readonly entry: Readonly<Record<string, string>>;
  /** Dependencies to bundle. Their licences are copied to dist/licenses. */
  readonly bundle?: readonly string[];
  /** Whether to emit type declarations. Defaults to true. */
  readonly dts?: boolean;
  readonly esbuildPlugins?: Options['esbuildPlugins'];
};

/**
 * Builds dist/production (without contracts), dist/development (with them) and dist/types.
 * `tsup --out-dir dist/production` builds only that folder.
 */
export function createBuildConfig(
  buildOptions: PackageBuildOptions,
): (commandLine: Options) => Options[] {
  const builds = [
    configureJavaScript('production', buildOptions),
    configureJavaScript('development', buildOptions),
  ];
  if (buildOptions.dts !== false) builds.push(configureDeclarations(buildOptions));
  return ({ outDir }) => builds.filter((build) => outDir === undefined || build.outDir === outDir);
}

function configureDeclarations({ entry }: PackageBuildOptions): Options {
  const compilerOptions = {
    // Read other packages' declarations instead of checking their sources again.
    customConditions: [],
    // This package is not published, so the types that others re-export from it must be inlined.
    paths: { '@rsl/storage/inspect': ['../storage/src/inspect/index.ts'] },
    // TypeScript 6 warns about the baseUrl that tsup sets.
    ignoreDeprecations: '6.0',
  };
  const dts = { only: true, compilerOptions };
  return {
    entry: { ...entry },
    outDir: 'dist/types',
    format: 'esm',
    clean: true,
    silent: true,
    dts,
  };
}

function configureJavaScript(
  name: 'development' | 'production',
  buildOptions: PackageBuildOptions,
): Options {
  const bundle = buildOptions.bundle ?? [];
  return {
    entry: { ...buildOptions.entry },
    outDir: `dist/${name}`,
    format: ['esm'],
    platform: 'node',
    target: 'node20',
    sourcemap: true,
    // esbuild inlines the empty contracts after dropping unused code, so a second pass is needed.
    treeshake: name === 'production',
    clean: true,
    silent: true,
    // Contract calls can be removed only if their package is inlined as source.
    noExternal: [
      '@rsl/addon',
      '@rsl/bytes',
      '@rsl/contracts',
      '@rsl/certificates',
      '@rsl/storage',
      '@rsl/peering',
      ...bundle.map((dependency) => new RegExp(`^${dependency}(/|$)`)),
    ],
    define: { CONTRACTS: String(name === 'development') },
    esbuildPlugins: buildOptions.esbuildPlugins ?? [],
    esbuildOptions(options) {
      options.minifySyntax = name === 'production';
      options.legalComments = 'inline';
    },
    async onSuccess() {
      for (const dependency of bundle) {
        mkdirSync('dist/licenses', { recursive: true });
        const directory = `node_modules/${dependency}`;
        const license = readdirSync(directory).find((file) => file.startsWith('LICENSE'));
        copyFileSync(`${directory}/${license}`, `dist/licenses/${dependency}.txt`);
      }
    },
  };
}
