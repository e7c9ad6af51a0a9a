/** Tests the error messages for invalid options. */
import { expect, test } from 'vitest';
import { checkGroup } from './options.ts';

test('reports the type of a group name that is not a string, and otherwise its size', () => {
  expect(() => checkGroup(undefined)).toThrow('expected a string, got undefined');
  expect(() => checkGroup('é'.repeat(65))).toThrow('expected 1 to 128 bytes of UTF-8, got 130');
});
