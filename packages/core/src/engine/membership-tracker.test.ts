/** Tests the classes that MembershipTracker gives to peers. */
import { expect, test } from 'vitest';
import { group, member, storeOf } from '../../test/paxos/fixture.ts';
import { MembershipTracker } from './membership-tracker.ts';

/** Replica 1 in configuration 2, which removed replica 4. Its operator lists 4 and 5. */
function createTracker() {
  const tracker = new MembershipTracker(1);
  tracker.setSeeds([4, 5].map((id) => ({ id, addresses: {} })));
  tracker.setMembership(group(3, { number: 2, firstSlot: 10, previous: [member(4)] }));
  const classesOf = (id: number, store = storeOf(id)) => [...tracker.classify({ id, store })];
  return { tracker, classesOf };
}

test("a peer that claims another member's store is a guest", () => {
  const { classesOf } = createTracker();
  expect(classesOf(2, storeOf(9))).toEqual(['new-store']);
  expect(classesOf(2, storeOf(3))).toEqual(['guest']);
});

test('a removed member is a source only until the hand-over has ended', () => {
  const { classesOf, tracker } = createTracker();
  expect(classesOf(4)).toEqual(['former']);
  tracker.lacksEarlierSlots = true;
  expect(classesOf(4)).toEqual(['predecessor', 'former']);
  tracker.onReconfigurationComplete(2);
  expect(classesOf(4)).toEqual(['former']);
});

test('seeds are trusted only while cut off, and not if the group has listed them', () => {
  const { classesOf, tracker } = createTracker();
  expect(classesOf(5)).toEqual(['guest']);
  tracker.excludeMembersFromSeeds();
  tracker.isCutOff = true;
  expect(classesOf(5)).toEqual(['seed']);
  expect(classesOf(4)).toEqual(['former']);
});

test('a removed member is no seed after a restart, whichever store it claims', () => {
  const { classesOf, tracker } = createTracker();
  tracker.isCutOff = true;
  expect(classesOf(4)).toEqual(['former']);
  expect(classesOf(4, storeOf(9))).toEqual(['guest']);
});

test('a joiner is a seed only while cut off, and only if its change may have succeeded', () => {
  const { classesOf, tracker } = createTracker();
  tracker.setExtraPeers([{ id: 6, addresses: {}, class: 'joiner', store: undefined }]);
  tracker.excludeMembersFromSeeds();
  expect(classesOf(6)).toEqual(['joiner']);
  tracker.setExtraPeers([]);
  tracker.isCutOff = true;
  expect(classesOf(6)).toEqual(['seed']);
  tracker.excludeMembersFromSeeds();
  expect(classesOf(6)).toEqual(['guest']);
});
