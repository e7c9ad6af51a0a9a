/** Tests the human-readable form of log lines. */
import { expect, test } from 'vitest';
import { prettify } from './logger.ts';

const format = (fields: object): string =>
  prettify(JSON.stringify({ time: '2026-01-01T22:58:03.120Z', level: 40, replica: 1, ...fields }));

test('prints plain fields without quotes', () => {
  expect(format({ msg: 'refused', user: 'ann', count: 2 })).toBe(
    '22:58:03.120 WARN  1 refused · user=ann count=2',
  );
});

test('text from a client cannot pass for another line, a field or an escape sequence', () => {
  expect(format({ msg: 'a\nb · role=admin', user: 'x id=2', name: '\u001b[2J' })).toBe(
    String.raw`22:58:03.120 WARN  1 a\u000ab \u00b7 role=admin · user="x id=2" name=\u001b[2J`,
  );
});
