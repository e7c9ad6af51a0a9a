/** Tests the encoding of control commands. */
import { expect, test } from 'vitest';
import {
  type Control,
  decodeControl,
  decodeSessionKey,
  encodeControl,
  encodeSessionKey,
} from './control.ts';

const invalidFrame: unknown = expect.objectContaining({ code: 'RSL_FRAME_INVALID' });

const key = { slot: 0x0102_0304_0506, offset: 0x0a0b_0c0d };
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const bytesOf = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text, 'hex'));

const commands: readonly (readonly [Control, string])[] = [
  [{ kind: 'open', ttlMs: 30_000 }, '01' + '30750000'],
  [{ kind: 'open', ttlMs: 30_000, owner: 'ab' }, '81' + '30750000' + '026162'],
  [{ kind: 'close', key }, '02' + '0605040302010000' + '0d0c0b0a'],
  [
    { kind: 'keep-alive', key, acknowledged: 2 ** 53 - 1 },
    '03' + '0605040302010000' + '0d0c0b0a' + 'ffffffffffff1f00',
  ],
  [
    { kind: 'switch', number: 258, version: 3, id: 'ab', migratesFrom: 'c' },
    '06' + '02010000' + '0300' + '026162' + '0163',
  ],
];

test.each(commands)('encodes and decodes the documented bytes: %j', (command, bytes) => {
  expect(hex(encodeControl(command))).toBe(bytes);
  expect(decodeControl(bytesOf(bytes))).toEqual(command);
});

test.each(commands)('rejects a truncated or overlong command: %j', (control, bytes) => {
  for (let length = 0; length < bytes.length; length += 2) {
    // Before the first released version, a switch ended after its first release, 'ab'.
    const isOlder = control.kind === 'switch' && bytes.slice(0, length).endsWith('026162');
    const older = expect.objectContaining({ code: 'RSL_INCOMPATIBLE' });
    expect(() => decodeControl(bytesOf(bytes.slice(0, length)))).toThrowError(
      isOlder ? older : invalidFrame,
    );
  }
  expect(() => decodeControl(bytesOf(`${bytes}00`))).toThrowError(invalidFrame);
});

test.each([
  '00',
  '04',
  'ff',
  '02ffffffffffffffff00000000',
  '030100000000000000000000000000000000000020',
])('rejects an invalid command: %s', (bytes) => {
  expect(() => decodeControl(bytesOf(bytes))).toThrowError(invalidFrame);
});

test('encodes and decodes the session key that open returns', () => {
  expect(hex(encodeSessionKey(key))).toBe('06050403020100000d0c0b0a');
  expect(decodeSessionKey(encodeSessionKey(key))).toEqual(key);
  expect(() => decodeSessionKey(new Uint8Array(11))).toThrowError(invalidFrame);
});
