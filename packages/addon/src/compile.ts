import { spawnSync } from 'node:child_process';
import { mkdirSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { DeviceUnavailableError, RslError } from '@rsl/core';

export interface CompileOptions {
  readonly sources: readonly string[];
  /** The program or library; it appears whole or not at all, also for whoever has the old one. */
  readonly output: string;
  readonly flags?: readonly string[];
  /** Headers of the system that may be missing, and the Debian packages that have them. */
  readonly headers?: Readonly<Record<string, string>>;
}

/**
 * For the oldest processor of its kind: the same file runs on machines, and in virtual machines,
 * that lack what this processor has. What needs more asks the processor at run time.
 */
const always = ['-std=c++17', '-O2', '-g0', '-Wall', '-Wextra'];

/**
 * One call of the C++ compiler, $CXX or g++.
 *
 * @throws DeviceUnavailableError if the compiler or a header of the system is missing.
 */
export function compile({ sources, output, flags = [], headers = {} }: CompileOptions): void {
  const [compiler = 'g++', ...first] = (process.env['CXX'] ?? 'g++').split(' ');
  const draft = `${output}.${process.pid}.new`;
  mkdirSync(path.dirname(output), { recursive: true });
  const { error, status, stderr } = spawnSync(
    compiler,
    [...first, ...always, ...sources, '-o', draft, ...flags],
    // What is missing is read from the compiler's words, so they have to be English.
    { encoding: 'utf8', env: { ...process.env, LC_ALL: 'C' } },
  );
  if (error !== undefined) {
    const remedy = 'install a C++ compiler (Debian: apt-get install g++), or name yours in CXX';
    throw new DeviceUnavailableError(`${compiler}: ${error.message}; ${remedy}`, { cause: error });
  }
  if (status === 0) {
    process.stderr.write(stderr);
    renameSync(draft, output);
    return;
  }
  rmSync(draft, { force: true });
  for (const [header, debianPackage] of Object.entries(headers)) {
    if (!stderr.includes(`${header}: No such file`)) continue;
    const remedy = `install it (Debian: apt-get install ${debianPackage})`;
    throw new DeviceUnavailableError(`the header ${header} is missing; ${remedy}`);
  }
  throw new RslError('RSL_INTERNAL', 'none', `${compiler} fails, exit code ${status}:\n${stderr}`);
}
