/** The times that `--at` takes. */
import { expect, test } from 'vitest';
import { parseTime } from '../src/common/parse-time.ts';

test.each([
  ['2027-01-05T14:30Z', '2027-01-05T14:30:00.000Z'],
  ['2027-01-05T15:30:00.5+01:00', '2027-01-05T14:30:00.500Z'],
  ['2027-01-05 09:30:00.123456-05', '2027-01-05T14:30:00.123Z'],
  ['2027-01-05 20:00:00 +0530', '2027-01-05T14:30:00.000Z'],
  ['2027-01-05 14:30:00 UTC', '2027-01-05T14:30:00.000Z'],
])('%s is %s', (text, expected) => {
  expect(new Date(parseTime(text)).toISOString()).toBe(expected);
});

test.each(['2027-01-05T14:30:00', '2027-01-05', '2027-02-30T14:30Z', '2027-01-05T25:00Z', '4711'])(
  '%s is refused',
  (text) => expect(() => parseTime(text)).toThrow('zone'),
);
