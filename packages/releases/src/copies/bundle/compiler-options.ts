/**
 * Makes esbuild read TypeScript as the runtime does. They differ in which imports they drop, and in
 * whether a class field without a value is set to undefined.
 */
import fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { BuildOptions, TsconfigRaw } from 'esbuild';

type Options = Pick<BuildOptions, 'tsconfigRaw'>;

const optionsOf = (
  configs: string[],
  compilerOptions: TsconfigRaw['compilerOptions'],
): Options => ({
  tsconfigRaw: JSON.stringify({ extends: configs, compilerOptions }),
});

/** Node's type stripping ignores tsconfig.json. */
export const asNodeStrips = optionsOf([], {
  verbatimModuleSyntax: true,
  useDefineForClassFields: true,
});

/** Bun and Deno ignore these predecessors of `verbatimModuleSyntax`. */
const withoutOldOptions = {
  importsNotUsedAsValues: 'remove',
  preserveValueImports: false,
} as const;

/** Returns no options for a compiler that follows tsconfig.json, as esbuild does by itself. */
export function asCompilerReads(file: string): Options {
  if (!/\.[cm]?tsx?$/.test(file)) return {};
  const tsconfig = findAbove(file, ['tsconfig.json']).slice(-1);
  // Bun always drops unused imports, and its class fields do not depend on `target`.
  if ('bun' in process.versions)
    return optionsOf(tsconfig, {
      ...withoutOldOptions,
      verbatimModuleSyntax: false,
      target: 'esnext',
    });
  if (!('deno' in process.versions)) return {};
  // Deno prefers the options of its own files, and always defines class fields.
  const own = findAbove(file, ['deno.json', 'deno.jsonc']).filter((config) =>
    /^(?!\s*\/\/).*"compilerOptions"\s*:/m.test(fs.readFileSync(config, 'utf8')),
  );
  const configs = own.length > 0 ? own : tsconfig;
  return optionsOf(configs, { ...withoutOldOptions, useDefineForClassFields: true });
}

/** Lists the files with these names around `path`, outermost first. An installed file has none. */
function findAbove(path: string, names: readonly string[]): string[] {
  const found: string[] = [];
  for (let inner = path; inner !== dirname(inner); inner = dirname(inner)) {
    if (basename(inner) === 'node_modules') return [];
    found.unshift(...names.map((name) => join(dirname(inner), name)));
  }
  return found.filter((file) => fs.existsSync(file));
}
