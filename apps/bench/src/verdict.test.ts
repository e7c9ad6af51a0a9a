/** Tests how the outcome of a benchmark maps to an exit code. */
import { expect, test } from 'vitest';
import { exitCodeOf, workloadVerdict } from './verdict.ts';

test('exit code 3 means correct but slow, and 1 means incorrect', () => {
  expect(exitCodeOf({ isCorrect: true, isFast: true })).toBe(0);
  expect(exitCodeOf({ isCorrect: true, isFast: false })).toBe(3);
  expect(exitCodeOf({ isCorrect: false, isFast: true })).toBe(1);
  expect(exitCodeOf({ isCorrect: false, isFast: false })).toBe(1);
});

test('a workload below --ratio-min is slow, and one with failed commands is incorrect', () => {
  expect(exitCodeOf(workloadVerdict({ errors: 0, baselineRatio: 0.5 }, 0.5))).toBe(0);
  expect(exitCodeOf(workloadVerdict({ errors: 0, baselineRatio: 0.499 }, 0.5))).toBe(3);
  expect(exitCodeOf(workloadVerdict({ errors: 1, baselineRatio: 0.499 }, 0.5))).toBe(1);
  expect(exitCodeOf(workloadVerdict({ errors: 0 }, 0))).toBe(0);
});
