/** Tests session IDs and the ordering of session keys. */
import { expect, test } from 'vitest';
import { compareSessionKeys, sessionIdOf, parseSessionId } from './session-key.ts';

test('an ID is the slot and offset of the command that opened the session', () => {
  expect(sessionIdOf({ slot: 12, offset: 0 })).toBe('12.0');
  expect(parseSessionId('12.0')).toEqual({ slot: 12, offset: 0 });
});

test('round-trips keys through their IDs, up to the largest key', () => {
  for (const key of [
    { slot: 1, offset: 0 },
    { slot: 100, offset: 65_535 },
    { slot: Number.MAX_SAFE_INTEGER, offset: 2 ** 32 - 1 },
  ]) {
    expect(parseSessionId(sessionIdOf(key))).toEqual(key);
  }
});

test.each([
  '',
  '1',
  '1.',
  '.1',
  '0.1',
  '01.1',
  '1.01',
  '1.00',
  '-1.0',
  '1.-1',
  '1.0 ',
  ' 1.0',
  '1.0\n',
  '1.0.0',
  '1,0',
  '1e3.0',
  '0x1.0',
  '١.٠',
  '1.4294967296',
  '9007199254740992.0',
  '99999999999999999.0',
  'constructor',
])('rejects %j as a session ID', (id) => {
  expect(parseSessionId(id)).toBeUndefined();
});

test('sorts keys in the order in which the sessions were opened', () => {
  const keys = [
    { slot: 10, offset: 0 },
    { slot: 9, offset: 11 },
    { slot: 9, offset: 2 },
  ];
  expect([...keys].sort(compareSessionKeys).map(sessionIdOf)).toEqual(['9.2', '9.11', '10.0']);
  expect(compareSessionKeys({ slot: 1, offset: 2 }, { slot: 1, offset: 2 })).toBe(0);
});
