/** Tests how `bench instructions` reads Callgrind's output. */
import { expect, test } from 'vitest';
import { parseInstructionsPerSlot } from './main.ts';

test('divides the total by the number of slots', () => {
  expect(parseInstructionsPerSlot('events: Ir\n\ntotals: 1234567\n', 10)).toBe(123_457);
});

test.each(['totals: 0\n', 'events: Ir\n'])('rejects a profile without a count: %j', (profile) => {
  expect(() => parseInstructionsPerSlot(profile, 10)).toThrow('no plausible total');
});
