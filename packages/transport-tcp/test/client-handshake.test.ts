/** Encoding and decoding of the hello that opens a client connection. */
import { expect, test } from 'vitest';
import { ClientHelloReader, encodeClientHello } from '../src/client-handshake.ts';

const invalidFrame: unknown = expect.objectContaining({ code: 'RSL_FRAME_INVALID' });

const hello = encodeClientHello({ frameBytesMax: 1 << 20 });

test('rejects a hello with any byte corrupted', () => {
  for (let offset = 0; offset < hello.length; offset++) {
    const corrupted = Buffer.from(hello);
    corrupted[offset] = (corrupted[offset] ?? 0) ^ 0x10;
    expect(() => new ClientHelloReader().push(corrupted), `byte ${offset}`).toThrow(invalidFrame);
  }
});

test('reads only the version from a hello of another version', () => {
  const { handshake } = new ClientHelloReader().push(helloWithVersion(2)) ?? {};
  expect(handshake).toEqual({ frameBytesMax: 0, otherVersion: 2 });
});

test('rejects a missing line break, and a frame limit of 0', () => {
  const padded = Buffer.from(hello);
  padded[6] = 1;
  expect(() => new ClientHelloReader().push(withCrc(padded))).toThrow(invalidFrame);
  const zeroLimit = encodeClientHello({ frameBytesMax: 0 });
  expect(() => new ClientHelloReader().push(zeroLimit)).toThrow(/frameBytesMax is 0/);
});

test.each([
  ['other-account', 'tls-required'],
  ['certificate-unusable', 'certificate-untrusted'],
] as const)('sends %s under the code of %s, which every client knows', (refusal, sentAs) => {
  const bytes = encodeClientHello({ frameBytesMax: 0, refusal });
  expect(bytes[7]).toBe(encodeClientHello({ frameBytesMax: 0, refusal: sentAs })[7]);
  expect(new ClientHelloReader().push(bytes)?.handshake.refusal).toBe(refusal);
});

/** Returns a hello with this version and a valid checksum. */
function helloWithVersion(version: number): Buffer {
  const bytes = Buffer.from(hello);
  bytes[4] = version;
  return withCrc(bytes);
}

function withCrc(bytes: Buffer): Buffer {
  // A bitwise CRC-32, independent of the implementation under test.
  let crc = 0xffff_ffff;
  for (const byte of bytes.subarray(0, 12)) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb8_8320 : 0);
  }
  bytes.writeUInt32LE((crc ^ 0xffff_ffff) >>> 0, 12);
  return bytes;
}

test('reads a hello that is split at any point, and returns the bytes after it', () => {
  const expected = Buffer.from('52534c43010d0a000000100000000000', 'hex');
  expect(Buffer.from(hello).toString('hex')).toBe(withCrc(expected).toString('hex'));
  const bytes = Buffer.concat([hello, Buffer.from('rest')]);
  for (let split = 1; split < bytes.length; split++) {
    const reader = new ClientHelloReader();
    const first = reader.push(bytes.subarray(0, split));
    const result = first ?? reader.push(bytes.subarray(split));
    expect(first === undefined).toBe(split < 16);
    expect(result?.handshake).toEqual({ frameBytesMax: 1 << 20 });
    expect(result?.rest.length).toBe(split < 16 ? 4 : split - 16);
  }
  expect(() => new ClientHelloReader().push(Buffer.from('X'))).toThrow(invalidFrame);
});
