/** Tests which variables of a bundle become constants. */
import { expect, test } from 'vitest';
import { withConstants } from './restore-constants.ts';

test('only the variables that are never assigned become constants', () => {
  expect(
    withConstants('/* A. */ var a = 1, b = 2, c, d = [a, -a], e = { a }; let f = 1; b++;'),
  ).toBe('/* A. */ const a = 1;var b = 2, c;const d = [a, -a], e = { a }; let f = 1; b++;');
});

test.each([
  '() => (a ??= 2)',
  '--a',
  '[, ...[a = 1]] = []',
  '({ a } = {})',
  '({ b: { ...a } } = {})',
  'for (a of []);',
  '{ var a = 2; }',
])('a variable stays one after %s', (statement) => {
  expect(withConstants(`var a = 1; ${statement}`)).toBe(`var a = 1; ${statement}`);
});
