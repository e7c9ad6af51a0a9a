/** Checks that the documents match the code, and that no file contains leftovers. */
import ts from 'typescript';
import { expect, test } from 'vitest';
import * as source from './source-files.ts';

const files = source.allFiles();
const documents = files.filter((path) => path.endsWith('.md') && !path.startsWith('.changeset/'));

test('every document has one title', () => {
  const wrong = documents.filter((path) => countTitles(source.read(path)) !== 1);
  expect(wrong).toEqual([]);
});

function countTitles(text: string): number {
  const prose = text.replace(/^(```|~~~)[\s\S]*?^\1/gm, '');
  return prose.match(/^# /gm)?.length ?? 0;
}

test('docs/reference/errors.md lists exactly the error codes', () => {
  const [code, document] = ['packages/core/src/errors/codes.ts', 'docs/reference/errors.md'];
  expect(codesIn(source.read(document))).toEqual(codesIn(source.read(code)));
});

function codesIn(text: string): string[] {
  return [...new Set(text.match(/\bRSL_[A-Z_]+\b/g))].toSorted();
}

test('docs/internals/invariants.md lists every invariant by name', () => {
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
/** Returns `file:line` for every matching line outside this folder, which holds the patterns. */
function findLines(pattern: RegExp): string[] {
  return files
    .filter((path) => isText(path) && !path.startsWith('tools/repo/conventions/'))
    .flatMap((path) =>
      source
        .read(path)
        .split('\n')
        .flatMap((line, i) => (pattern.test(line) ? [`${path}:${i + 1}`] : [])),
    );
}

test('no file contains a to-do marker', () => {
  expect(findLines(/\b(TODO|FIXME|XXX)\b/)).toEqual([]);
});

test("no file contains a path from a developer's machine", () => {
  expect(findLines(/(^|[\s"'`(=:])\/(work|home|root)(\/|\b)/)).toEqual([]);
});

test('no file names a specific package registry', () => {
  expect(findLines(/\b(registry|npm|mirror|proxy)\.[a-z0-9-]+\.[a-z]{2,}\b/)).toEqual([]);
  const lockfile = source.read('pnpm-lock.yaml').split('\n');
  expect(lockfile.filter((line) => /https?:\/\//.test(line))).toEqual([]);
});
