/** Reads and parses the repository's files, for tests of its conventions. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { root } from './all-files.ts';

export { allFiles, root } from './all-files.ts';

export function read(path: string): string {
  return readFileSync(join(root, path), 'utf8');
}

export function isTest(path: string): boolean {
  return (
    path.endsWith('.test.ts') || /^((packages|apps)\/[^/]+\/test|tools\/fixtures)\//.test(path)
  );
}

/** Returns the package of a file, such as `packages/core`, `apps/server` or `tools`. */
export function packageOf(path: string): string {
  return /^(packages|apps)\/[^/]+/.exec(path)?.[0] ?? 'tools';
}

const parsed = new Map<string, ts.SourceFile>();

export function parse(path: string): ts.SourceFile {
  const cached = parsed.get(path);
  if (cached !== undefined) return cached;
  const file = ts.createSourceFile(path, read(path), ts.ScriptTarget.ES2023, true);
  parsed.set(path, file);
  return file;
}

/** Returns every node under `top`, parents first. */
export function nodes(top: ts.Node): ts.Node[] {
  const result: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    result.push(node);
    ts.forEachChild(node, visit);
  };
  visit(top);
  return result;
}

const imports = new Map<string, readonly string[]>();

/** Returns the module specifiers that a file imports, including type-only imports. */
export function importsOf(path: string): readonly string[] {
  const specifiers =
    imports.get(path) ??
    ts.preProcessFile(read(path)).importedFiles.map(({ fileName }) => fileName);
  imports.set(path, specifiers);
  return specifiers;
}

/** Resolves a relative import to a path from the root. Returns undefined for a package name. */
export function resolveImport(path: string, specifier: string): string | undefined {
  return specifier.startsWith('.') ? join(path, '..', specifier) : undefined;
}

export function lineOf(file: ts.SourceFile, node: ts.Node): number {
  return file.getLineAndCharacterOfPosition(node.getStart(file)).line + 1;
}
