/** Tests the choice of mutants for CI. */
import { expect, test } from 'vitest';
import { inFile } from './mutant.ts';
import { mostRecent } from './recent.ts';

const edit = (name: string) => ({ name, rule: '', find: 'a', replace: 'b' });
const mutants = [
  ...inFile('old.ts', [], [edit('old')]),
  ...inFile('recent.ts', [], [edit('recent 1'), edit('recent 2')]),
  ...inFile('untracked.ts', [], [edit('untracked')]),
];

test('mutants are chosen by the latest change to their file', () => {
  const changed = ['README.md', 'recent.ts', 'old.ts', 'recent.ts'];
  const names = mostRecent(mutants, changed, 3).map(({ name }) => name);
  expect(names).toEqual(['untracked', 'recent 1', 'recent 2']);
});
