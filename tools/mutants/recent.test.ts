/** Tests the selection of mutants for CI. */
import { expect, test } from 'vitest';
import { inFile } from './mutant.ts';
import { selectRecentMutants } from './recent.ts';

const edit = (name: string) => ({ name, rule: '', find: 'a', replace: 'b' });
const mutants = [
  ...inFile('old.ts', [], [edit('old')]),
  ...inFile('recent.ts', [], [edit('recent 1'), edit('recent 2')]),
  ...inFile('old.ts', ['recent.test.ts'], [edit('recent killer')]),
  ...inFile('untracked.ts', [], [edit('untracked')]),
];

test('selects mutants by the latest change to their source file or killers', () => {
  const changed = ['README.md', 'recent.ts', 'recent.test.ts', 'old.ts', 'recent.ts'];
  const names = selectRecentMutants(mutants, changed, 4).map(({ name }) => name);
  expect(names).toEqual(['untracked', 'recent 1', 'recent 2', 'recent killer']);
});
