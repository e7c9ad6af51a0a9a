/**
 * Loads the libraries that only copies need, on first use. Bundlers do not follow these calls, so a
 * bundled client includes none of them.
 */
import fs from 'node:fs';
import { createRequire } from 'node:module';
import type * as TraceMapping from '@jridgewell/trace-mapping';
import type * as Acorn from 'acorn';
import type * as AcornWalk from 'acorn-walk';
import type * as Esbuild from 'esbuild';
import type * as EslintScope from 'eslint-scope';
import type Globals from 'globals';

interface Dependencies {
  '@jridgewell/trace-mapping': typeof TraceMapping;
  acorn: typeof Acorn;
  'acorn-walk': typeof AcornWalk;
  'eslint-scope': typeof EslintScope;
  globals: typeof Globals;
}

const loaded: Partial<Dependencies> = {};

export const loadDependency = <Name extends keyof Dependencies>(name: Name): Dependencies[Name] =>
  (loaded[name] ??= createLoader()(name) as Dependencies[Name]);

function createLoader(): NodeJS.Require {
  // Node stops following links if its latest `stat` was of a socket, such as a directory's lock.
  fs.statSync(new URL(import.meta.url));
  return createRequire(import.meta.url);
}

/** Starts a private instance, which can be stopped without affecting the application. */
export function startEsbuild(): typeof Esbuild {
  const esbuild = loadEsbuild();
  const { GOGC } = process.env;
  // The child process is short-lived, and would spend a third of its time collecting garbage.
  process.env['GOGC'] ??= '2000';
  try {
    void esbuild.initialize({});
    return esbuild;
  } finally {
    if (GOGC === undefined) delete process.env['GOGC'];
  }
}

function loadEsbuild(): typeof Esbuild {
  const load = createLoader();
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
