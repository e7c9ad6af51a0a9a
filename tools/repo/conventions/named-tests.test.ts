/** Checks that every row of the list of Azure RSL's features names a test that exists. */
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { describe, expect, test } from 'vitest';
import * as source from './source-files.ts';

const page = 'docs/reference/azure-rsl.md';
const header = '| Azure RSL ';
const rowsMin = 50;

const testsIn = (text: string): { title: string; file: string }[] =>
  [...text.matchAll(/\[([^\]]+)\]\(([^)]+\.test\.ts)\)/g)].map(([, title = '', link = '']) => ({
    title,
    file: join(dirname(page), link),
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

describe(page, () => {
  const [text = ''] = source.read(page).split('## Not applicable');
  const rows = text.split('\n').filter((line) => line.startsWith('| ') && !line.startsWith(header));

  test('every row names a test', () => {
    expect(rows.length).toBeGreaterThan(rowsMin);
    expect(rows.filter((row) => testsIn(row).length === 0)).toEqual([]);
  });

  test('every named test exists', () => {
    const files = new Set(source.allFiles());
    const tests = testsIn(text);
    const existing = [...new Set(tests.map(({ file }) => file))].filter((file) => files.has(file));
    const titles = new Map(existing.map((file) => [file, titlesIn(file)]));
    expect(tests.filter(({ file, title }) => !titles.get(file)?.includes(title))).toEqual([]);
  });
});
