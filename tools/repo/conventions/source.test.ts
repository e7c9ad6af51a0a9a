import { existsSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';
import * as rules from './rules.ts';
import * as source from './source-files.ts';

const { lineCharactersMax } = rules;
const files = source.allFiles();
const scripts = files.filter((path) => /\.(ts|mts|mjs)$/.test(path));
/** Their lines are as short as the others'; nothing else here can read them. */
const inC = files.filter((path) => /^packages\/.*\.(cc|h)$/.test(path));
const inPackages = scripts.filter((path) => /^(packages|apps)\/[^/]+\/(src|test)\//.test(path));
const shipped = inPackages.filter((path) => !source.isTest(path));

test(`no line is longer than ${lineCharactersMax} characters`, () => {
  const long = [...scripts, ...inC].flatMap((path) =>
    source
      .read(path)
      .split('\n')
      .flatMap((line, i) => (line.length > lineCharactersMax ? [`${path}:${i + 1}`] : [])),
  );
  expect(long).toEqual([]);
});

test('what decides is pure, and so is everything that it imports', () => {
  const pure = new Set<string>();
  const add = (path: string): void => {
    if (pure.has(path)) return;
    pure.add(path);
    for (const name of source.importsOf(path)) {
      const to = source.resolveImport(path, name);
      if (to !== undefined && existsSync(join(source.root, to))) add(to);
    }
  };
  for (const path of shipped) {
    if (rules.pureFolders.some((folder) => path.startsWith(folder))) add(path);
  }

  expect([...pure].flatMap(impurities)).toEqual([]);
});

function impurities(path: string): string[] {
  const file = source.parse(path);
  const packages = source
    .importsOf(path)
    .filter((name) => source.resolveImport(path, name) === undefined)
    .filter((name) => !rules.pureImports.includes(name))
    .map((name) => `${path} imports ${name}`);
  const named = source.nodes(file).flatMap((node) => {
    const impure = impurityOf(node, file);
    return impure === undefined ? [] : [`${path}:${source.lineOf(file, node)} names ${impure}`];
  });
  return [...packages, ...named];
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
    const of = source.packageOf(path);
    const allowed = rules.allowedImports[of] ?? [];
    const kits = rules.benchmarkPackages.includes(of) ? [] : rules.testOnlyEntries;
    return source
      .importsOf(path)
      .filter((name) => source.resolveImport(path, name) === undefined && !name.startsWith('node:'))
      .filter((name) => !allowed.includes(packageNamed(name)) || kits.includes(name))
      .map((name) => `${path} imports ${name}`);
  });
  expect(forbidden).toEqual([]);
});

function packageNamed(name: string): string {
  return name
    .split('/')
    .slice(0, name.startsWith('@') ? 2 : 1)
    .join('/');
}

test('relative imports name a file that exists, with its ending, in the same package', () => {
  const wrong = inPackages.flatMap((path) =>
    source.importsOf(path).flatMap((name) => {
      const to = source.resolveImport(path, name);
      if (to === undefined) return [];
      const same = source.packageOf(to) === source.packageOf(path);
      return same && existsSync(join(source.root, to)) ? [] : [`${path} imports ${name}`];
    }),
  );
  expect(wrong).toEqual([]);
});

const tests = scripts.filter((path) => source.isTest(path) && !path.includes('/conventions/'));
const testsWith = (pattern: RegExp): string[] =>
  tests.filter((path) => pattern.test(source.read(path)));

test('a test that lacks a prerequisite calls skip(reason), so that CI can require it', () => {
  expect(
    testsWith(/\.(skipIf|runIf)\((?!CONTRACTS\))|\bskip\(\)|\b(test|describe)\.(skip|todo)\b/),
  ).toEqual([]);
});
