/** The tsup configuration that every published package shares. */
import { copyFileSync, mkdirSync } from 'node:fs';
import type { Options } from 'tsup';

export type PackageBuildOptions = {
  /** Maps each entry point's name (its path below dist/production) to its source file. */
  readonly entry: Readonly<Record<string, string>>;
  /** Dependencies to bundle. Their licences are copied to dist/licenses. */
  readonly bundle?: readonly string[];
  /** Whether to emit type declarations. Defaults to true. */
  readonly dts?: boolean;
};

/**
 * Builds dist/production (without contracts), dist/development (with them) and dist/types.
 * `tsup --out-dir dist/production` builds only that one.
 */
export function createBuildConfig(
  wanted: PackageBuildOptions,
): (commandLine: Options) => Options[] {
  const builds = [javascript('production', wanted), javascript('development', wanted)];
  if (wanted.dts !== false) builds.push(declarations(wanted));
  return ({ outDir }) => builds.filter((build) => outDir === undefined || build.outDir === outDir);
}

function declarations({ entry }: PackageBuildOptions): Options {
  const compilerOptions = {
    // Read other packages' declarations instead of checking their sources again.
    customConditions: [],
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

function javascript(name: 'development' | 'production', wanted: PackageBuildOptions): Options {
  const bundle = wanted.bundle ?? [];
  return {
    entry: { ...wanted.entry },
    outDir: `dist/${name}`,
    format: ['esm'],
    platform: 'node',
    target: 'node20',
    // A second pass: esbuild inlines the empty contracts only after it has dropped unused code.
    treeshake: name === 'production',
    clean: true,
    silent: true,
    // Contracts vanish only when they are inlined as source; a call to an import would stay.
    noExternal: [
      '@rsl/addon',
      '@rsl/contracts',
      '@rsl/storage',
      '@rsl/peering',
      ...bundle.map((dependency) => new RegExp(`^${dependency}(/|$)`)),
    ],
    define: { CONTRACTS: String(name === 'development') },
    esbuildOptions(options) {
      options.minifySyntax = name === 'production';
      options.legalComments = 'inline';
    },
    async onSuccess() {
      for (const dependency of bundle) {
        mkdirSync('dist/licenses', { recursive: true });
        copyFileSync(`node_modules/${dependency}/LICENSE`, `dist/licenses/${dependency}.txt`);
      }
    },
  };
}
