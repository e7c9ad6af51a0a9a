import { expect, test } from 'vitest';
import { exitCodeOf } from './verdict.ts';

test('only who is right and slow may try again', () => {
  expect(exitCodeOf({ isRight: true, isFast: true })).toBe(0);
  expect(exitCodeOf({ isRight: true, isFast: false })).toBe(3);
  expect(exitCodeOf({ isRight: false, isFast: true })).toBe(1);
  expect(exitCodeOf({ isRight: false, isFast: false })).toBe(1);
});
