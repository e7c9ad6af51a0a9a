/**
 * Runs the C++ compiler and turns its failures into actionable errors.
 *
 * The build is one compiler call, because node-gyp needs Python and downloads headers. The C++
 * library is linked dynamically, because static linking would raise the required version of glibc.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { RslError } from '@rsl/core';

/** Describes one compiler invocation. */
export interface CompileOptions {
  readonly sources: readonly string[];
  /** The file to write. It is replaced atomically, which is safe even if a process is using it. */
  readonly output: string;
  readonly flags?: readonly string[];
  /** Maps each required system header to the Debian package that provides it. */
  readonly headers?: Readonly<Record<string, string>>;
}

/**
 * The path of the header that all addons share. A package's build copies the header next to the
 * bundle of this module, so that the addon can also be compiled from the package's tarball.
 */
export const contractsHeader = fileURLToPath(new URL('contracts.h', import.meta.url));

/** `-march` is left out, so that the binary runs on any CPU of the same architecture. */
const baseFlags = ['-std=c++17', '-O2', '-g0', '-Wall', '-Wextra'];
export const includeFlag = `-I${path.dirname(contractsHeader)}`;

/**
 * Runs the C++ compiler given by `$CXX`, or g++ by default.
 *
 * @throws RSL_DEVICE_UNAVAILABLE if the compiler or a system header is missing.
 */
export function compile({ sources, output, flags = [], headers = {} }: CompileOptions): void {
  const [compiler = 'g++', ...compilerArgs] = (process.env['CXX'] ?? 'g++').split(' ');
  const tempFile = `${output}.${process.pid}.new`;
  mkdirSync(path.dirname(output), { recursive: true });
  const { error, status, stderr } = spawnSync(
    compiler,
    [...compilerArgs, ...baseFlags, includeFlag, ...sources, '-o', tempFile, ...flags],
    // The output is searched for missing headers below, so it must be in English.
    { encoding: 'utf8', env: { ...process.env, LC_ALL: 'C' } },
  );
  if (error !== undefined) {
    const advice = 'install a C++ compiler (Debian: apt-get install g++), or set CXX';
    throw new RslError('RSL_DEVICE_UNAVAILABLE', `${compiler}: ${error.message}; ${advice}`, {
      cause: error,
    });
  }
  if (status === 0) {
    process.stderr.write(stderr);
    renameSync(tempFile, output);
    return;
  }
  rmSync(tempFile, { force: true });
  for (const [header, debianPackage] of Object.entries(headers)) {
    if (!stderr.includes(`${header}: No such file`)) continue;
    const advice = `install it (Debian: apt-get install ${debianPackage})`;
    throw new RslError('RSL_DEVICE_UNAVAILABLE', `the header ${header} is missing; ${advice}`);
  }
  const message = `${compiler} exited with code ${status}:\n${stderr}`;
  throw new RslError('RSL_INTERNAL', message, { outcome: 'none' });
}
