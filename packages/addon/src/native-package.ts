import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { DeviceUnavailableError } from '@rsl/core';

/** What an addon is built for. One file serves every Node from 20 on: Node-API is stable. */
export const buildTarget = `${process.platform}-${process.arch}`;

/** A package with C++ in its folder `native`. */
export interface NativePackage {
  readonly name: string;
  readonly folder: string;
  /** The addon, whether or not it is there. */
  readonly file: string;
  /** Headers of the system that its sources include, and the Debian packages that have them. */
  readonly headers: Readonly<Record<string, string>>;
  /** All that a build needs on Debian. */
  readonly debianPackages: readonly string[];
  /** The command that builds the addon on this machine. */
  readonly buildCommandLine: string;
}

interface Manifest {
  readonly name: string;
  readonly bin?: Readonly<Record<string, string>>;
  readonly native?: { readonly headers?: Readonly<Record<string, string>> };
}

/** The package `name`, as seen from a file of its own. */
export function resolveNativePackage(name: string, from: string): NativePackage {
  let manifest: string;
  try {
    manifest = createRequire(from).resolve(`${name}/package.json`);
  } catch (cause) {
    throw new DeviceUnavailableError(
      `${name} is not installed where its code runs, ${from}, so its native addon cannot be ` +
        'found; tell your bundler to leave this package out (external), and install it',
      { cause },
    );
  }
  return readNativePackage(path.dirname(manifest));
}

export function readNativePackage(folder: string): NativePackage {
  const text = readFileSync(path.join(folder, 'package.json'), 'utf8');
  const { name, bin = {}, native = {} } = JSON.parse(text) as Manifest;
  const headers = native.headers ?? {};
  const command = path.join(folder, bin[buildBinNameOf(name)] ?? 'missing');
  return {
    name,
    folder,
    file: path.join(folder, 'prebuilds', `${buildTarget}.node`),
    headers,
    debianPackages: ['g++', ...new Set(Object.values(headers))],
    // In the repository the command may not be built yet; there every build makes the addon too.
    buildCommandLine: existsSync(command) ? `node ${command}` : 'npm run build',
  };
}

/** `rsl-log-nvm-build` for `@rsl/log-nvm`. */
export function buildBinNameOf(name: string): string {
  return `${name.replace('@', '').replace('/', '-')}-build`;
}
