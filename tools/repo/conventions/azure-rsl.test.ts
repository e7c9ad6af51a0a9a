/** Checks that every feature in docs/reference/azure-rsl.md names a test that exists. */
import { join } from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';
import * as source from './source-files.ts';

const [features = ''] = source.read('docs/reference/azure-rsl.md').split('## Not applicable');
const rows = features.split('\n').filter((line) => /^\| (?!Azure RSL )/.test(line));

const testsIn = (text: string): { title: string; file: string }[] =>
  [...text.matchAll(/\[([^\]]+)\]\(([^)]+\.test\.ts)\)/g)].map(([, title = '', link = '']) => ({
    title,
    file: join('docs/reference', link),
  }));

/** The first argument of each `test`, `test.each(…)` or `test.for(…)`, unless it is skipped. */
const titlesIn = (file: string): string[] =>
  source.nodes(source.parse(file)).flatMap((node) => {
    if (!ts.isCallExpression(node)) return [];
    const callee = ts.isCallExpression(node.expression)
      ? node.expression.expression
      : node.expression;
    const name =
      ts.isPropertyAccessExpression(callee) && ['each', 'for'].includes(callee.name.text)
        ? callee.expression
        : callee;
    const [title] = node.arguments;
    const isTest = ts.isIdentifier(name) && name.text === 'test';
    return isTest && title !== undefined && ts.isStringLiteralLike(title) ? [title.text] : [];
  });

test('every feature names a test', () => {
  expect(rows.length).toBeGreaterThan(50);
  expect(rows.filter((row) => testsIn(row).length === 0)).toEqual([]);
});

test('every named test exists', () => {
  const files = new Set(source.allFiles());
  const tests = testsIn(features);
  const existing = [...new Set(tests.map(({ file }) => file))].filter((file) => files.has(file));
  const titles = new Map(existing.map((file) => [file, titlesIn(file)]));
  expect(tests.filter(({ file, title }) => !titles.get(file)?.includes(title))).toEqual([]);
});
