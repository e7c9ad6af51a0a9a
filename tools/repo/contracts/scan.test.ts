/** Tests finding contracts in source text. */
import ts from 'typescript';
import { expect, test } from 'vitest';
import { scanContracts } from './scan.ts';

const parse = (text: string, name = 'a.ts'): ts.SourceFile =>
  ts.createSourceFile(name, text, ts.ScriptTarget.ES2023, true);

const findProblems = (text: string): readonly string[] => scanContracts([parse(text)]).problems;

test('extracts the ID, sentence and scope of a contract', () => {
  const result = scanContracts([
    parse(`
      class Acceptor {
        vote() {
          const run = () => requires(() => a > 1, 'vote-1: not too low (P1)');
          ensures(() => a > 2, 'vote-2: kept', () => b);
        }
      }
      function createRoles() { invariant(() => true, 'I3: so'); }
    `),
  ]);
  const file = 'a.ts';
  expect(result).toEqual({
    problems: [],
    contracts: [
      { file, id: 'vote-1', sentence: 'vote-1: not too low (P1)', scope: 'Acceptor.vote' },
      { file, id: 'vote-2', sentence: 'vote-2: kept', scope: 'Acceptor.vote' },
      { file, id: 'I3', sentence: 'I3: so', scope: 'createRoles' },
    ],
  });
});

test('requires a call that checks a clause table, in any file', () => {
  const table = `export const clauses = {
    '2a-1: always': (s) => s.ok,
    '2a-2: at times': { when: (s) => s.now, holds: (s) => s.ok },
  } satisfies Clauses<Step>;`;
  const use = 'invariantAll(clauses, () => step);';
  const { contracts, problems } = scanContracts([parse(table), parse(use, 'b.ts')]);
  expect(problems).toEqual([]);
  expect(contracts.map(({ id }) => id)).toEqual(['2a-1', '2a-2']);
  expect(findProblems(table)).toEqual(['a.ts:1 the table clauses is never checked']);
});

test('requires the sentence to be a string literal that begins with an ID', () => {
  expect(findProblems('requires(() => true);')).toEqual(['a.ts:1 a contract has no sentence']);
  expect(findProblems('requires(() => true, sentence);')).toEqual([
    'a.ts:1 the sentence is not a string literal',
  ]);
  expect(findProblems('requires(() => true, `a-1: ${b}`);')).toEqual([
    'a.ts:1 the sentence is not a string literal',
  ]);
  for (const sentence of [
    'not too low',
    'vote-1',
    'vote-01: so',
    'Vote-1 so',
    'I0: so',
    'vote 1 so',
  ]) {
    expect(findProblems(`requires(() => true, '${sentence}');`)).toEqual([
      `a.ts:1 "${sentence}" does not begin with an ID`,
    ]);
  }
});

test('reports a duplicate ID across files', () => {
  const text = `requires(() => a, 'x-1: so');`;
  expect(scanContracts([parse(text), parse(text, 'b.ts')]).problems).toEqual([
    'b.ts: x-1 is also in a.ts',
  ]);
});

test('rejects a clause table with a spread or without an object literal', () => {
  const spread = `const c = { ...others } satisfies Clauses<S>; ensuresAll(c, () => s);`;
  expect(findProblems(spread)).toEqual(['a.ts:1 a contract has no sentence']);
  const built = `const c: Clauses<S> = build(); ensuresAll(c, () => s);`;
  expect(findProblems(built)).toEqual(['a.ts:1 the table c is not an object literal']);
});
