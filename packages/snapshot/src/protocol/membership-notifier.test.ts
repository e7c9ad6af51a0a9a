/** Tests for deriving membership and leadership notifications from protocol effects. */
import type { Membership } from '@rsl/core';
import { type Effect, noOp } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { MembershipNotifier } from './membership-notifier.ts';

const membershipOf = (number: number): Membership => ({
  group: 'feedfacefeedface',
  number,
  firstSlot: 1,
  members: [],
  previous: [],
});

const [first, second] = [membershipOf(1), membershipOf(2)];
const stop = { bytes: Uint8Array.of(2), checksum: 0 };
const execute = (slot: number, membership: Membership, value = noOp): Effect => ({
  kind: 'execute',
  slot,
  value,
  membership,
});
const ballot = { configuration: 1, round: 1, proposer: 1 };

test('notifies the membership before the first slot of each configuration (R8)', () => {
  const notifier = new MembershipNotifier();
  const membershipChanged = (fromSlot: number, membership: Membership) => ({
    kind: 'membership-changed',
    fromSlot,
    membership,
  });
  expect(notifier.notificationToSendBefore(execute(5, first))).toEqual(membershipChanged(5, first));
  expect(notifier.notificationToSendBefore(execute(6, first))).toBeUndefined();
  expect(notifier.notificationToSendBefore(execute(7, second))).toEqual(
    membershipChanged(7, second),
  );
  expect(notifier.notificationToSendBefore(execute(8, second))).toBeUndefined();
});

test('notifies again after a stop, even if the membership is the same', () => {
  const notifier = new MembershipNotifier();
  notifier.notificationToSendBefore(execute(1, first));
  expect(notifier.notificationToSendBefore(execute(2, first, stop))).toBeUndefined();
  expect(notifier.notificationToSendBefore(execute(3, first))).toEqual({
    kind: 'membership-changed',
    fromSlot: 3,
    membership: first,
  });
});

test('notifies leadership only when it changes', () => {
  const notifier = new MembershipNotifier();
  const following: Effect = { kind: 'following', leader: undefined };
  const notifications = [following, { kind: 'leading', ballot } as const, following, following].map(
    (effect) => notifier.notificationToSendBefore(effect),
  );
  const leadershipChanged = (isLeader: boolean) => ({ kind: 'leadership-changed', isLeader });
  expect(notifications).toEqual([
    undefined,
    leadershipChanged(true),
    leadershipChanged(false),
    undefined,
  ]);
  expect(notifier.notificationToSendBefore({ kind: 'truncate-log', before: 3 })).toBeUndefined();
});
