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
  return path.endsWith('.test.ts') || /^(packages|apps)\/[^/]+\/test\//.test(path);
}

/** The package a file belongs to: `packages/core`, `apps/server`, `tools`. */
export function packageOf(path: string): string {
  return /^(packages|apps)\/[^/]+/.exec(path)?.[0] ?? 'tools';
}

const parsed = new Map<string, ts.SourceFile>();

export function parse(path: string): ts.SourceFile {
  const known = parsed.get(path);
  if (known !== undefined) return known;
  const file = ts.createSourceFile(path, read(path), ts.ScriptTarget.ES2023, true);
  parsed.set(path, file);
  return file;
}

/** Every node of a file except comments, parents first. */
export function nodes(top: ts.Node): ts.Node[] {
  const found: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    found.push(node);
    ts.forEachChild(node, visit);
  };
  visit(top);
  return found;
}

const imports = new Map<string, readonly string[]>();

/** The names that a file imports from, types included. */
export function importsOf(path: string): readonly string[] {
  const names =
    imports.get(path) ??
    ts.preProcessFile(read(path)).importedFiles.map(({ fileName }) => fileName);
  imports.set(path, names);
  return names;
}

/** A relative import as a path from the root; undefined for the name of a package. */
export function resolveImport(path: string, name: string): string | undefined {
  return name.startsWith('.') ? join(path, '..', name) : undefined;
}

export function lineOf(file: ts.SourceFile, node: ts.Node): number {
  return file.getLineAndCharacterOfPosition(node.getStart(file)).line + 1;
}
