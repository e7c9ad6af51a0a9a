import ts from 'typescript';
import { expect, test } from 'vitest';
import * as source from './source-files.ts';

const files = source.allFiles();
const documents = files.filter((path) => path.endsWith('.md') && !path.startsWith('.changeset/'));

test('every document has one title', () => {
  const wrong = documents.filter((path) => titlesOf(source.read(path)) !== 1);
  expect(wrong).toEqual([]);
});

function titlesOf(text: string): number {
  const outsideOfCode = text.replace(/^(```|~~~)[\s\S]*?^\1/gm, '');
  return outsideOfCode.match(/^# /gm)?.length ?? 0;
}

test('every error code is in docs/reference/errors.md, and no other', () => {
  const [code, document] = ['packages/core/src/errors/codes.ts', 'docs/reference/errors.md'];
  expect(codesIn(source.read(document))).toEqual(codesIn(source.read(code)));
});

function codesIn(text: string): string[] {
  return [...new Set(text.match(/\bRSL_[A-Z_]+\b/g))].toSorted();
}

test('every invariant is in docs/internals/invariants.md, by its name', () => {
  const [code, document] = [
    'packages/core/src/paxos/contracts/invariants.ts',
    'docs/internals/invariants.md',
  ];
  const names = source
    .nodes(source.parse(code))
    .filter((node) => ts.isPropertyAssignment(node) || ts.isMethodDeclaration(node))
    .flatMap(({ name }) => (ts.isStringLiteral(name) ? [name.text] : []));
  expect(names).not.toEqual([]);

  const text = source.read(document);
  expect(names.filter((name) => !text.includes(name))).toEqual([]);
});

const isText = (path: string): boolean => !/\.(png|jpg|ico|woff2?|bin)$/.test(path);
/** `file:line` of every line of the project that matches, but for this folder's own words. */
function linesWith(pattern: RegExp): string[] {
  return files
    .filter((path) => isText(path) && !path.startsWith('tools/repo/conventions/'))
    .flatMap((path) =>
      source
        .read(path)
        .split('\n')
        .flatMap((line, i) => (pattern.test(line) ? [`${path}:${i + 1}`] : [])),
    );
}

test('nothing is left to do in a comment', () => {
  expect(linesWith(/\b(TODO|FIXME|XXX)\b/)).toEqual([]);
});

test('nothing depends on the machine it was written on', () => {
  expect(linesWith(/(^|[\s"'`(=:])\/(work|home|root)(\/|\b)/)).toEqual([]);
});

test('no registry is named: everyone uses their own', () => {
  expect(linesWith(/\b(registry|npm|mirror|proxy)\.[a-z0-9-]+\.[a-z]{2,}\b/)).toEqual([]);
  const lockfile = source.read('pnpm-lock.yaml').split('\n');
  expect(lockfile.filter((line) => /https?:\/\//.test(line))).toEqual([]);
});
