/** Tests the records of pending work that commit 0fd7b2993 has written, and older ones. */
import { expect, test } from 'vitest';
import { packTokens } from '../values/tokens.ts';
import { decodeRecord, encodeRecord, initialStatus } from './work-item.ts';

const effect = [5, 2, 'mail', new Uint8Array([0x91, 1]), 10, 10, false, false];
const header = [6, 2 ** 30, 0];

test.each([
  [[], 0],
  [[1], 1],
])('a failing effect whose record ends with %j is read', (ending, withdrawn) => {
  const item = decodeRecord(packTokens([...effect, 3, 2, 0, null, null, 'down', ...ending]));
  const status = { ...initialStatus, started: 3, ended: 2, withdrawn, message: 'down' };
  expect(item).toMatchObject({ id: 5, status });
});

test('early blocks are read, and survive the next save', () => {
  const blocks = [
    [0, 'add', 7, 9, 0, 'a b', true],
    [2, 'add', 8, 9, 11, 'c', true],
    [1, 'expire', 7, 9, 0, '', false],
  ];
  const record = decodeRecord(packTokens([...header, ...blocks.flat()]));
  const common = { name: 'add', slot: 7, isNarrowed: true, isGuilty: false };
  expect(record).toHaveProperty('blocks', [
    { ...common, kind: 'call', digests: ['a', 'b'] },
    {
      ...common,
      kind: 'call-overrun',
      slot: 8,
      digests: ['c'],
      period: { timeMs: 9, untilMs: 11 },
    },
    { ...common, kind: 'timer', name: 'expire', digests: [], isNarrowed: false },
  ]);
  expect(decodeRecord(encodeRecord(record))).toEqual(record);
});

test.each([
  [[6]],
  [[6, 2 ** 30]],
  [[6, 2 ** 30, true, 'add', 7, '', false]],
  [[...header, true, 'add', 7, '', false]],
  [[...header, 0, 'add', 7, 9, '', false]],
])('the older header %j is refused by name', (tokens) => {
  expect(() => decodeRecord(packTokens(tokens))).toThrow(
    expect.objectContaining({ code: 'RSL_INCOMPATIBLE' }),
  );
});
