/** Tests the encoding of store-versions records. */
import { expect, test } from 'vitest';
import { decodeStoreVersions, encodeStoreVersions } from './store-versions-codec.ts';

const version = { store: '0123456789abcdef', count: 3, nonce: 2 ** 48 - 1, position: 2 ** 53 - 1 };

test('round-trips store versions', () => {
  for (const versions of [[], [version], [version, { ...version, position: 0 }]]) {
    expect(decodeStoreVersions(encodeStoreVersions(versions))).toEqual(versions);
  }
});

test('returns undefined for malformed input', () => {
  const { store } = version;
  const malformed = [
    '',
    '{}',
    'null',
    '[1]',
    '[[]]',
    `[["${store}",1,2]]`,
    `[["${store}",1,2,3,4]]`,
    `[["${store}",-1,2,3]]`,
    `[["${store}",1,2,9007199254740992]]`,
    '[["0123",1,2,3]]',
    '[[1,1,2,3]]',
  ];
  for (const text of malformed)
    expect(decodeStoreVersions(Buffer.from(text)), text).toBeUndefined();
  expect(decodeStoreVersions(Uint8Array.of(0x5b, 0xff, 0x5d))).toBeUndefined();
});
