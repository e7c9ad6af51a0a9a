/** Tests metadata areas whose checksum is valid, but whose content no log would write. */
import { unknownFileId } from '@rsl/storage';
import { expect, test } from 'vitest';
import { decodeIdentity, encodeIdentity, type NvmIdentity } from './identity.ts';
import { decodeMetadataArea, encodeMetadataArea } from './metadata-area.ts';
import { splitAtGaps } from './scan.ts';

const ballot = { configuration: 1, round: 2, proposer: 3 };
const gap = { from: 64, to: 128, records: '' };
const identity: NvmIdentity = {
  group: 'test',
  replica: 1,
  store: 'ab'.repeat(8),
  positionAtIdChange: 0,
  decidedAtIdChange: 0,
  origin: unknownFileId,
  end: { position: 128, votes: { through: 1, ballot }, records: '' },
  gaps: [gap],
};

test('refuses an area that ends inside a record', () => {
  const records = [{ kind: 'promise', ballot }] as const;
  const area = encodeMetadataArea(identity, records);
  expect(decodeMetadataArea(area)).toEqual({ identity, records });
  for (const length of [0, 1, 100, area.length - 1])
    expect(decodeMetadataArea(area.slice(0, length))).toBeUndefined();
});

test.each([
  { origin: undefined },
  { origin: ['1', '2', 'x'] },
  { origin: ['1', '2', '3'.repeat(100)] },
  { positionAtIdChange: '0' },
  { end: { position: 128, records: '' } },
  { gaps: [gap, gap] },
  { gaps: [{ ...gap, records: 'AAAA' }] },
  { lostTail: { through: 1, ballot: { ...ballot, proposer: 2 ** 16 } } },
  { successor: {} },
])('refuses an identity with %j', (fields) => {
  const json: object = JSON.parse(Buffer.from(encodeIdentity(identity)).toString());
  expect(decodeIdentity(Buffer.from(JSON.stringify({ ...json, ...fields })))).toBeUndefined();
});

test('a scan ends at the tail, even if a gap lies beyond it', () => {
  const gaps = [{ ...gap, from: 2 ** 50, to: 2 ** 51 }];
  expect([...splitAtGaps({ head: 0, tail: 64 }, gaps)]).toEqual([{ from: 0, to: 64 }]);
});
