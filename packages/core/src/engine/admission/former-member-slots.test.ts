/** Tests the limit on the slots that are exchanged with a former member. */
import { expect, test } from 'vitest';
import { sealValue } from '../../codec/checksum.ts';
import { emptyMembership } from '../../paxos/membership.ts';
import { trimToEarlierConfigurations } from './former-member-slots.ts';

test('a reply ends with the slot that removed the member', () => {
  const values = [8, 9, 10].map((slot) => sealValue(Uint8Array.of(slot)));
  const reply = {
    kind: 'learn-reply',
    fromSlot: 8,
    values,
    firstSlot: 1,
    decidedThrough: 20,
  } as const;
  const membership = { ...emptyMembership, firstSlot: 10 };
  const earlier = { ...reply, values: values.slice(0, 2), decidedThrough: 9 };
  expect(trimToEarlierConfigurations(reply, membership)).toEqual(earlier);
  expect(trimToEarlierConfigurations({ ...reply, fromSlot: 10 }, membership)).toBeUndefined();
});
