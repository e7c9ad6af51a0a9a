/** Shows that the check of the counter and the queue can fail, and allows unknown outcomes. */
import { expect, test } from 'vitest';
import { checkItems } from './check-items.ts';

const check = (acknowledged: string[], stored: string[], count: number) => () =>
  checkItems('queue', { sent: new Set(['a', 'b']), acknowledged }, stored, count);

test('an item with an unknown outcome may be stored or not', () => {
  expect(check(['a'], ['a'], 1)).not.toThrow();
  expect(check(['a'], ['a', 'b'], 2)).not.toThrow();
});

test.each([
  ['a was lost', ['a'], ['b'], 1],
  ['b is stored twice', [], ['b', 'b'], 2],
  ['a was delivered twice', ['a', 'a'], ['a'], 1],
  ['never sent', [], ['c'], 1],
  ['the count is 1 after 2 writes', [], ['a', 'b'], 1],
])('reports "%s"', (problem, acknowledged, stored, count) => {
  expect(check(acknowledged, stored, count)).toThrow(problem);
});
