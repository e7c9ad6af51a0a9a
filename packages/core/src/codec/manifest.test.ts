/** Tests the encoding of manifests. */
import { expect, test } from 'vitest';
import { ByteReader } from './bytes.ts';
import {
  checksumOfManifest,
  encodeManifest,
  type Manifest,
  manifestBytesMax,
  readManifest,
} from './manifest.ts';

const sample = { features: ['command añadir', '\ufeff', ''], requirements: ['migration 2'] };
const empty = { features: [], requirements: [] };
const decode = (bytes: Uint8Array): Manifest | undefined => readManifest(new ByteReader(bytes));
const invalid = expect.objectContaining({ code: 'RSL_FRAME_INVALID' });

test.each([undefined, empty, sample])('decodes the encoding of %j', (manifest) => {
  const reader = new ByteReader(encodeManifest(manifest));
  expect(readManifest(reader)).toEqual(manifest);
  expect(reader.remaining).toBe(0);
});

test('refuses every proper prefix of an encoding', () => {
  const bytes = encodeManifest(sample);
  for (let length = 0; length < bytes.length; length += 1)
    expect(() => decode(bytes.subarray(0, length))).toThrow(invalid);
});

test.each(['features', 'requirements'])('limits the size of the %s to the byte', (list) => {
  const overhead = encodeManifest({ ...empty, [list]: [''] }).length;
  const ofSize = (bytes: number) => ({ ...empty, [list]: ['x'.repeat(bytes - overhead)] });
  expect(decode(encodeManifest(ofSize(manifestBytesMax)))).toEqual(ofSize(manifestBytesMax));
  expect(() => decode(encodeManifest(ofSize(manifestBytesMax + 1)))).toThrow(invalid);
});

test('refuses an entry that is not UTF-8, which would grow when it is encoded again', () => {
  expect(() => decode(Uint8Array.of(1, 1, 0, 1, 0, 0xff, 0, 0))).toThrow(invalid);
});

test('the checksum tells features from requirements, and an empty manifest from none', () => {
  const manifests = [undefined, empty, { ...empty, features: ['a'] }];
  const all = [...manifests, { ...empty, requirements: ['a'] }];
  expect(new Set(all.map(checksumOfManifest)).size).toBe(all.length);
});
