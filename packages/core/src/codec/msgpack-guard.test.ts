/** Tests that the check of untrusted MessagePack accepts what the encoder writes, and no more. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { propertyRuns } from '../../test/properties/runs.ts';
import { msgpack } from '../typed.ts';
import { checkMsgpack, nestingDepthMax } from './msgpack-guard.ts';

const values = fc.anything({ withDate: true, withTypedArray: false, withMap: true, withSet: true });

test('accepts every encoded value, but no prefix or extension of it', () => {
  const property = fc.property(values, fc.nat(), (value, cut) => {
    const bytes = msgpack.encode(value);
    checkMsgpack(bytes);
    expect(() => checkMsgpack(bytes.subarray(0, cut % bytes.length))).toThrow('MessagePack');
    expect(() => checkMsgpack(Uint8Array.of(...bytes, 0))).toThrow('MessagePack');
  });
  fc.assert(property, propertyRuns(1, 300));
});

test('accepts every width of number, string, binary, array and map', () => {
  const sized = [20, 200, 300, 70_000].flatMap((length) => {
    const numbers = Array.from({ length }, (_, i) => i);
    return ['x'.repeat(length), new Uint8Array(length), numbers, new Map(numbers.entries())];
  });
  const dates = [0, 1, -1, NaN].map((ms) => new Date(ms));
  const numbers = [-1, -100, -1_000, -100_000, 0.5, 1n, 1n << 63n];
  expect(() => checkMsgpack(msgpack.encode([sized, dates, numbers, undefined]))).not.toThrow();
  expect(() => checkMsgpack(Uint8Array.of(0xca, 0, 0, 0, 0))).not.toThrow();
});

test('limits the depth of nesting', () => {
  const nested = (depth: number) => new Uint8Array(depth + 1).fill(0x91, 0, depth);
  expect(() => checkMsgpack(nested(nestingDepthMax))).not.toThrow();
  expect(() => checkMsgpack(nested(nestingDepthMax + 1))).toThrow('nested more than 256 deep');
});

test.each([
  ['a record', [0xd4, 0x72, 0x40]],
  ['a reference', [0xd6, 0x70, 0, 0, 0, 1]],
  ['a string bundle', [0xc7, 4, 0x62, 0, 0, 0, 0]],
  ['a regular expression', [0xc9, 0, 0, 0, 1, 0x78, 0]],
])("rejects msgpackr's extension for %s", (_, bytes) => {
  expect(() => checkMsgpack(Uint8Array.from(bytes))).toThrow('is not supported');
});

test('decoding a command does not depend on the commands before it', () => {
  const decode = (bytes: Uint8Array): unknown => {
    try {
      checkMsgpack(bytes);
      return msgpack.decode(bytes);
    } catch {
      return 'unreadable';
    }
  };
  const damaged = fc.tuple(values, fc.nat(), fc.nat(255)).map(([value, position, byte]) => {
    const bytes = msgpack.encode(value);
    return bytes.with(position % bytes.length, byte);
  });
  const property = fc.property(damaged, damaged, (command, other) => {
    const first = decode(command);
    decode(other);
    expect(decode(command)).toEqual(first);
  });
  fc.assert(property, propertyRuns(2, 300));
});

test('a __proto__ key does not set the prototype', () => {
  const decoded = msgpack.decode(msgpack.encode(new Map([['__proto__', { isAdmin: true }]])));
  expect(Object.getPrototypeOf(decoded)).toBe(Object.prototype);
});
