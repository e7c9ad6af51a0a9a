/** Checks the conventions for source files: layout, purity and imports. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';
import * as rules from './rules.ts';
import * as source from './source-files.ts';

const { filesPerFolderMax, lineCharactersMax } = rules;
const files = source.allFiles();
const scripts = files.filter((path) => /\.(ts|tsx|mts|mjs)$/.test(path));
/** No formatter covers the C++ files, so their line length is checked here too. */
const cppFiles = files.filter((path) => /^packages\/.*\.(cc|h)$/.test(path));
const inPackages = scripts.filter((path) => /^(packages|apps)\/[^/]+\/(src|test)\//.test(path));
const shipped = inPackages.filter((path) => !source.isTest(path));
const inSrc = files.filter(
  (path) => /(^|\/)(src|dashboard)\/.*\.tsx?$/.test(path) && !source.isTest(path),
);

test(`no line is longer than ${lineCharactersMax} characters`, () => {
  const long = [...scripts, ...cppFiles].flatMap((path) =>
    source
      .read(path)
      .split('\n')
      .flatMap((line, i) => (line.length > lineCharactersMax ? [`${path}:${i + 1}`] : [])),
  );
  expect(long).toEqual([]);
});

test('every source file opens with a comment', () => {
  const opensWithComment = /^(#!.*\n)?\/[*/]/;
  expect(inSrc).not.toEqual([]);
  expect(inSrc.filter((path) => !opensWithComment.test(source.read(path)))).toEqual([]);
});

test(`no source folder holds more than ${filesPerFolderMax} files`, () => {
  const counts = new Map<string, number>();
  for (const path of inSrc) counts.set(dirname(path), (counts.get(dirname(path)) ?? 0) + 1);
  expect([...counts].filter(([, count]) => count > filesPerFolderMax)).toEqual([]);
});

test('the protocol code and everything it imports is pure', () => {
  const pure = new Set<string>();
  const add = (path: string): void => {
    if (pure.has(path)) return;
    pure.add(path);
    for (const name of source.importsOf(path)) {
      const target = source.resolveImport(path, name);
      if (target !== undefined && existsSync(join(source.root, target))) add(target);
    }
  };
  for (const path of shipped) {
    if (rules.pureFolders.some((folder) => path.startsWith(folder))) add(path);
  }

  expect([...pure].flatMap(findImpurities)).toEqual([]);
});

function findImpurities(path: string): string[] {
  const file = source.parse(path);
  const packages = source
    .importsOf(path)
    .filter((name) => source.resolveImport(path, name) === undefined)
    .filter((name) => !rules.pureImports.includes(name))
    .map((name) => `${path} imports ${name}`);
  const usages = source.nodes(file).flatMap((node) => {
    const impure = impurityOf(node, file);
    return impure === undefined ? [] : [`${path}:${source.lineOf(file, node)} uses ${impure}`];
  });
  return [...packages, ...usages];
}

function impurityOf(node: ts.Node, file: ts.SourceFile): string | undefined {
  if (ts.isIdentifier(node) && rules.impureNames.includes(node.text)) return node.text;
  if (ts.isPropertyAccessExpression(node) && node.getText(file) === 'Math.random') {
    return 'Math.random';
  }
  if (node.kind === ts.SyntaxKind.AsyncKeyword || ts.isAwaitExpression(node)) return 'async';
  return undefined;
}

test('packages import only what the architecture allows', () => {
  const forbidden = shipped.flatMap((path) => {
    const packagePath = source.packageOf(path);
    const allowed = rules.allowedImports[packagePath] ?? [];
    return source
      .importsOf(path)
      .filter((name) => source.resolveImport(path, name) === undefined && !name.startsWith('node:'))
      .filter((name) => !allowed.includes(packageNameOf(name)) || name.includes('/src/'))
      .map((name) => `${path} imports ${name}`);
  });
  expect(forbidden).toEqual([]);
});

function packageNameOf(name: string): string {
  return name
    .split('/')
    .slice(0, name.startsWith('@') ? 2 : 1)
    .join('/');
}

test('relative imports name an existing file', () => {
  const missing = inPackages.flatMap((path) =>
    source
      .importsOf(path)
      .flatMap((name) => source.resolveImport(path, name) ?? [])
      .filter((target) => !existsSync(join(source.root, target)))
      .map((target) => `${path} imports ${target}`),
  );
  expect(missing).toEqual([]);
});

test('no relative path leaves its package, except in a build configuration', () => {
  // Matches a string that starts with `..`, and any strings after it, as in a call of `join`.
  const relativePaths = /['"`](\.\/)?\.\.(\/[^'"`\n]*)?['"`](,\s*'[\w.-][^'\n]*')*/g;
  const leaving = [...scripts, ...cppFiles]
    .filter((path) => source.packageOf(path) !== 'tools' && !path.endsWith('/tsup.config.ts'))
    .flatMap((path) =>
      (source.read(path).match(relativePaths) ?? [])
        .map((text) => join(dirname(path), ...text.split(/['"`,\s]+/)))
        .filter((target) => source.packageOf(target) !== source.packageOf(path))
        .map((target) => `${path} names ${target}`),
    );
  expect(leaving).toEqual([]);
});

test('tools import packages and fixtures by name', () => {
  const relative = scripts
    .filter((path) => path.startsWith('tools/'))
    .flatMap((path) =>
      source
        .importsOf(path)
        .flatMap((name) => source.resolveImport(path, name) ?? [])
        .filter((target) => /^(packages|apps|tools\/fixtures)\//.test(target))
        .filter((target) => ![path, target].every((one) => one.startsWith('tools/fixtures/')))
        .map((target) => `${path} imports ${target}`),
    );
  expect(relative).toEqual([]);
});

const tests = scripts.filter((path) => source.isTest(path) && !path.includes('/conventions/'));
const testsWith = (pattern: RegExp): string[] =>
  tests.filter((path) => pattern.test(source.read(path)));

test('a test that lacks a prerequisite calls skip(reason), so that CI can require it', () => {
  expect(
    testsWith(/\.(skipIf|runIf)\((?!CONTRACTS\))|\bskip\(\)|\b(test|describe)\.(skip|todo)\b/),
  ).toEqual([]);
});

test('only @rsl/platform uses the file calls that differ between systems', () => {
  const portable = /^(packages\/(core|log-file|node|snapshot|storage)|apps\/server)\/src\//;
  const files = inPackages.filter((path) => portable.test(path) && !source.isTest(path));
  expect(files).not.toEqual([]);
  const pattern = /\brmSync\(|constants\b.*\bO_DSYNC\b|\bO_DSYNC\b.*constants/;
  expect(files.filter((path) => pattern.test(source.read(path)))).toEqual([]);
});
