/** Tests the selection of the mutants whose files changed last. */
import { expect, test } from 'vitest';
import { selectRecentMutants } from './recent.ts';

const mutant = (name: string, file: string, killer = 'old.ts') => ({
  name,
  file,
  killer,
  find: 'a',
  replace: 'b',
});
const mutants = [
  mutant('old', 'old.ts'),
  mutant('recent 1', 'recent.ts'),
  mutant('recent 2', 'recent.ts'),
  mutant('recent killer', 'old.ts', 'recent.test.ts'),
  mutant('untracked', 'untracked.ts'),
];

test('selects mutants by the latest change to their source file or killer', () => {
  const changed = ['README.md', 'recent.ts', 'recent.test.ts', 'old.ts', 'recent.ts'];
  const names = selectRecentMutants(mutants, changed, 4).map(({ name }) => name);
  expect(names).toEqual(['untracked', 'recent 1', 'recent 2', 'recent killer']);
});
