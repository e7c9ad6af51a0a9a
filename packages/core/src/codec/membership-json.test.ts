/** Tests the JSON form of a membership. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { membershipFromJson, membershipToJson } from './membership-json.ts';

const member = { id: 1, store: '0123456789abcdef', role: 'voter', addresses: { tcp: 'a:1' } };
const membership = {
  group: 'feedfacefeedface',
  number: 1,
  firstSlot: 1,
  members: [member],
  previous: [],
};
const digest = 'ab'.repeat(32);
const decode = (value: unknown) => membershipFromJson(Buffer.from(JSON.stringify(value)));

test('round-trips a membership, with and without an initial state', () => {
  const input = membership as unknown as Parameters<typeof membershipToJson>[0];
  expect(membershipFromJson(membershipToJson(input))).toEqual(membership);
  const initialState = { slot: 7, digest };
  for (const from of [{}, { from: '00112233aabbccdd' }]) {
    const withState = { ...input, initialState: { ...initialState, ...from } };
    expect(membershipFromJson(membershipToJson(withState))).toEqual(withState);
  }
});

test('the initial state keeps the key that existing logs and snapshots use', () => {
  const initialState = { slot: 7, digest };
  const input = { ...membership, initialState } as Parameters<typeof membershipToJson>[0];
  const stored = JSON.stringify({ ...membership, initialState });
  expect(Buffer.from(membershipToJson(input)).toString()).toBe(stored);
});

test('rejects anything that is not a valid membership', async () => {
  const invalid: unknown[] = [
    null,
    1,
    [],
    {},
    { ...membership, group: '' },
    { ...membership, number: -1 },
    { ...membership, firstSlot: 1.5 },
    { ...membership, members: {} },
    { ...membership, previous: [null] },
    ...[null, {}, { slot: 0, digest }, { slot: 1, digest: 'ab' }, { slot: 1, digest, from: 7 }].map(
      (initialState) => ({ ...membership, initialState }),
    ),
    ...[{ id: 65_536 }, { id: '1' }, { store: 7 }, { role: 'king' }, { addresses: { tcp: 1 } }].map(
      (change) => ({ ...membership, members: [{ ...member, ...change }] }),
    ),
  ];
  for (const value of invalid) expect(decode(value), JSON.stringify(value)).toBeUndefined();
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 100 }), (bytes) => {
      expect(membershipFromJson(bytes)).toBeUndefined();
    }),
  );
});
