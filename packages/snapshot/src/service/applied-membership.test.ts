import { type Membership, noOp } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { AppliedMembership } from './applied-membership.ts';

const membershipOf = (number: number): Membership => ({
  group: 'feedfacefeedface',
  number,
  firstSlot: 1,
  members: [],
  previous: [],
});

const [one, two] = [membershipOf(1), membershipOf(2)];
const stop = { bytes: Uint8Array.of(2), checksum: 0 };

test('what is said of a slot counts from the slot before it on, however early it comes', () => {
  const governing = new AppliedMembership();
  governing.onMembershipChanged({ fromSlot: 1, membership: one });
  // The engine is ahead: it has released the stop in slot 3, and what comes behind it.
  governing.onMembershipChanged({ fromSlot: 4, membership: two });
  for (const [slot, value, expected] of [
    [1, noOp, one],
    [2, noOp, one],
    [3, stop, two],
    [4, noOp, two],
  ] as const) {
    governing.onExecuted(slot, value);
    expect(governing.membership, `slot ${slot}`).toBe(expected);
  }
});

test('behind a stop nothing is known until it is said, however late', () => {
  const governing = new AppliedMembership();
  governing.onMembershipChanged({ fromSlot: 1, membership: one });
  governing.onExecuted(1, stop);
  expect(governing.membership).toBeUndefined();
  governing.onExecuted(2, noOp);
  expect(governing.membership).toBeUndefined();
  governing.onMembershipChanged({ fromSlot: 2, membership: two });
  expect(governing.membership).toBe(two);
});

test('what was said of slots up to a loaded snapshot counts no more, what follows does', () => {
  const governing = new AppliedMembership();
  governing.onMembershipChanged({ fromSlot: 9, membership: one });
  governing.onMembershipChanged({ fromSlot: 12, membership: one });
  governing.onLoaded(9, two);
  expect(governing.membership).toBe(two);
  governing.onExecuted(10, noOp);
  expect(governing.membership).toBe(two);
  governing.onExecuted(11, noOp);
  expect(governing.membership).toBe(one);
});

test('what is said late of a slot that a loaded snapshot has in it counts no more either', () => {
  const governing = new AppliedMembership();
  governing.onLoaded(9, two);
  governing.onMembershipChanged({ fromSlot: 9, membership: one });
  expect(governing.membership).toBe(two);
  governing.onMembershipChanged({ fromSlot: 10, membership: one });
  expect(governing.membership).toBe(one);
});

test.runIf(CONTRACTS)(
  'applied-membership-1 what governs is said in the order of the slots (R8)',
  () => {
    const governing = new AppliedMembership();
    governing.onMembershipChanged({ fromSlot: 9, membership: one });
    expect(() => governing.onMembershipChanged({ fromSlot: 8, membership: two })).toThrow(
      'applied-membership-1',
    );
  },
);
