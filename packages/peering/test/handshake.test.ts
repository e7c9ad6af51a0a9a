/** Tests the encoding of handshakes between processes. */
import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  decodeHandshake,
  encodeHandshake,
  type Handshake,
  HandshakeReader,
  handshakeBytesMax,
  refusalReasonOf,
  refusalReasons,
} from '../src/connection/handshake.ts';

const readFixture = (name: string): Buffer =>
  Buffer.from(
    readFileSync(new URL(`./fixtures/${name}.hex`, import.meta.url), 'utf8').replace(/#.*|\s/g, ''),
    'hex',
  );

const hello: Handshake = {
  kind: 'hello',
  versionMin: 1,
  versionMax: 1,
  lane: 'bulk',
  flags: 0,
  frameBytesMax: 8 * 1024 * 1024,
  link: 0x01020304,
  reason: 0,
  processId: '0123456789abcdef',
};

test('encodes and decodes a hello as in the golden fixture', () => {
  // Changing the fixture changes the wire format and requires a new protocol version.
  expect(encodeHandshake(hello).toString('hex')).toBe(readFixture('hello').toString('hex'));
  expect(decodeHandshake(readFixture('hello'))).toEqual(hello);
});

test('encodes and decodes a refusal as in the golden fixture', () => {
  const refusal: Handshake = {
    ...hello,
    kind: 'refusal',
    lane: 'votes',
    reason: refusalReasons.connected.code,
  };
  expect(encodeHandshake(refusal).toString('hex')).toBe(readFixture('refusal').toString('hex'));
  expect(decodeHandshake(readFixture('refusal'))).toEqual(refusal);
});

test('decodes a longer hello from a later version', () => {
  const bytes = readFixture('hello-longer');
  expect(decodeHandshake(bytes)).toEqual({ ...hello, versionMax: 2 });
});

const handshakes: fc.Arbitrary<Handshake> = fc.record({
  kind: fc.constantFrom('hello', 'welcome', 'refusal'),
  versionMin: fc.nat(255),
  versionMax: fc.nat(255),
  lane: fc.constantFrom('votes', 'bulk'),
  flags: fc.nat(0xffff_ffff),
  frameBytesMax: fc.nat(0xffff_ffff),
  link: fc.nat(0xffff_ffff),
  reason: fc.nat(65_535),
  processId: fc.stringMatching(/^[0-9a-f]{16}$/),
});

test('reads any handshake from any chunks and returns the trailing bytes', async () => {
  await fc.assert(
    fc.property(
      handshakes,
      fc.nat(20),
      fc.array(fc.nat(100)),
      (handshake, trailingBytes, chunkSizes) => {
        const wire = Buffer.concat([encodeHandshake(handshake), Buffer.alloc(trailingBytes, 7)]);
        const reader = new HandshakeReader();
        let offset = 0;
        for (const size of [...chunkSizes, wire.length]) {
          const result = reader.push(wire.subarray(offset, offset + size));
          offset += size;
          if (result === undefined) continue;
          expect(result.handshake).toEqual(handshake);
          const after = Buffer.concat([result.rest, wire.subarray(offset)]);
          expect(after.equals(Buffer.alloc(trailingBytes, 7))).toBe(true);
          return;
        }
        expect.unreachable('the reader never returned a handshake');
      },
    ),
  );
});

test('rejects a handshake with any single bit flipped', () => {
  const bytes = readFixture('hello');
  for (let bit = 0; bit < bytes.length * 8; bit++) {
    const changed = Buffer.from(bytes);
    changed.writeUInt8(changed.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3);
    expect(() => decodeHandshake(changed), `bit ${bit}`).toThrow(
      expect.objectContaining({ code: 'RSL_FRAME_INVALID' }),
    );
  }
});

test('rejects a wrong magic or an excessive length without waiting for more bytes', () => {
  expect(() => new HandshakeReader().push(Buffer.from('G'))).toThrow(/magic/);
  expect(() => new HandshakeReader().push(Buffer.from('GET / HTTP/1.1'))).toThrow(/magic/);
  const long = Buffer.from(readFixture('hello'));
  long.writeUInt32LE(handshakeBytesMax + 1, 8);
  expect(() => new HandshakeReader().push(long)).toThrow(/length/);
});

test('gives each refusal reason a unique code and tolerates unknown codes', () => {
  const codes = Object.values(refusalReasons).map(({ code }) => code);
  expect(new Set(codes).size).toBe(codes.length);
  expect(refusalReasonOf(refusalReasons['wrong-id'].code)).toBe('wrong-id');
  expect(refusalReasonOf(60_000)).toBeUndefined();
});
