/** Locates a package with a native addon and reads its build settings from package.json. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { RslError } from '@rsl/core';

/** The OS and CPU. The Node version is omitted: one Node-API binary runs on Node 20 and later. */
export const buildTarget = `${process.platform}-${process.arch}`;

/** A package with C++ sources in its `native` folder. */
export interface NativePackage {
  readonly name: string;
  readonly folder: string;
  /** The path of the compiled addon, which may not exist yet. */
  readonly file: string;
  /** Maps each required system header to the Debian package that provides it. */
  readonly headers: Readonly<Record<string, string>>;
  /** Every Debian package that the build needs. */
  readonly debianPackages: readonly string[];
  /** The command that builds the addon on this machine. */
  readonly buildCommandLine: string;
}

interface Manifest {
  readonly name: string;
  readonly bin?: Readonly<Record<string, string>>;
  readonly native?: { readonly headers?: Readonly<Record<string, string>> };
}

/** Finds the package `name`. `moduleUrl` is the `import.meta.url` of a module in that package. */
export function resolveNativePackage(name: string, moduleUrl: string): NativePackage {
  let manifestPath: string;
  try {
    manifestPath = createRequire(moduleUrl).resolve(`${name}/package.json`);
  } catch (cause) {
    throw new RslError(
      'RSL_DEVICE_UNAVAILABLE',
      `cannot resolve ${name} from ${moduleUrl ?? 'a bundle'} to find its native addon; ` +
        'mark the package as external in your bundler, and install it',
      { cause },
    );
  }
  return readNativePackage(path.dirname(manifestPath));
}

/** Reads the package in `folder`. */
export function readNativePackage(folder: string): NativePackage {
  const text = readFileSync(path.join(folder, 'package.json'), 'utf8');
  const { name, bin = {}, native = {} } = JSON.parse(text) as Manifest;
  const headers = native.headers ?? {};
  const buildBin = bin[buildCommandNameOf(name)];
  const buildScript = path.join(folder, buildBin ?? '');
  const hasBuildScript = buildBin !== undefined && existsSync(buildScript);
  return {
    name,
    folder,
    file: path.join(folder, 'prebuilds', `${buildTarget}.node`),
    headers,
    debianPackages: ['g++', ...new Set(Object.values(headers))],
    // If the build script does not exist, as in an unbuilt checkout, fall back to `npm run build`.
    buildCommandLine: hasBuildScript ? `node ${buildScript}` : 'npm run build',
  };
}

/** The path of the addon with contracts, which only the tests of this repository build. */
export function checkedFileOf({ folder }: Pick<NativePackage, 'folder'>): string {
  return path.join(folder, 'prebuilds', 'contracts', `${buildTarget}.node`);
}

/** Returns the name of a package's build command: `rsl-log-nvm-build` for `@rsl/log-nvm`. */
function buildCommandNameOf(name: string): string {
  return `${name.replace('@', '').replace('/', '-')}-build`;
}
