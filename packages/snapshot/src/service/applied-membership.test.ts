/** Tests for tracking the membership that belongs in a snapshot. */
import type { Membership } from '@rsl/core';
import { noOp } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { AppliedMembership } from './applied-membership.ts';

const membershipOf = (number: number): Membership => ({
  group: 'feedfacefeedface',
  number,
  firstSlot: 1,
  members: [],
  previous: [],
});

const [first, second] = [membershipOf(1), membershipOf(2)];
const stop = { bytes: Uint8Array.of(2), checksum: 0 };

test('an early notification takes effect once the preceding slot is executed', () => {
  const applied = new AppliedMembership();
  applied.onMembershipChanged({ fromSlot: 1, membership: first });
  // The engine is ahead: it has dispatched the stop in slot 3 and the slots after it.
  applied.onMembershipChanged({ fromSlot: 4, membership: second });
  for (const [slot, value, expected] of [
    [1, noOp, first],
    [2, noOp, first],
    [3, stop, second],
    [4, noOp, second],
  ] as const) {
    applied.onExecuted(slot, value);
    expect(applied.membership, `slot ${slot}`).toBe(expected);
  }
});

test('the membership is unknown after a stop until the notification arrives', () => {
  const applied = new AppliedMembership();
  applied.onMembershipChanged({ fromSlot: 1, membership: first });
  applied.onExecuted(1, stop);
  expect(applied.membership).toBeUndefined();
  applied.onExecuted(2, noOp);
  expect(applied.membership).toBeUndefined();
  applied.onMembershipChanged({ fromSlot: 2, membership: second });
  expect(applied.membership).toBe(second);
});

test('loading a snapshot discards pending notifications for the slots it covers', () => {
  const applied = new AppliedMembership();
  applied.onMembershipChanged({ fromSlot: 9, membership: first });
  applied.onMembershipChanged({ fromSlot: 12, membership: first });
  applied.onLoaded(9, second);
  expect(applied.membership).toBe(second);
  applied.onExecuted(10, noOp);
  expect(applied.membership).toBe(second);
  applied.onExecuted(11, noOp);
  expect(applied.membership).toBe(first);
});

test('ignores a late notification for a slot that the loaded snapshot covers', () => {
  const applied = new AppliedMembership();
  applied.onLoaded(9, second);
  applied.onMembershipChanged({ fromSlot: 9, membership: first });
  expect(applied.membership).toBe(second);
  applied.onMembershipChanged({ fromSlot: 10, membership: first });
  expect(applied.membership).toBe(first);
});

test.runIf(CONTRACTS)('applied-membership-1: notifications arrive in slot order (R8)', () => {
  const applied = new AppliedMembership();
  applied.onMembershipChanged({ fromSlot: 9, membership: first });
  expect(() => applied.onMembershipChanged({ fromSlot: 8, membership: second })).toThrow(
    'applied-membership-1',
  );
});
