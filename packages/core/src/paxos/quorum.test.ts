/** Tests majority quorums. */
import { expect, test } from 'vitest';
import { emptyMembership } from './membership.ts';
import { Quorum, quorumSizeOf } from './quorum.ts';
import { group, member } from '../../test/paxos/fixture.ts';

test('a quorum is any majority', () => {
  // With one voter fewer, two quorums could be disjoint.
  expect([1, 2, 3, 4, 5, 6, 7].map(quorumSizeOf)).toEqual([1, 2, 2, 3, 3, 4, 4]);
});

test('counts only voters toward a quorum', () => {
  // Observers and non-members do not count (P5).
  const members = [member(1), member(2), member(3), member(4, 'observer')];
  const quorum = new Quorum(group(4, { members }));
  expect(quorum.voters).toEqual([1, 2, 3]);
  expect(quorum.isMetBy(new Set([1]))).toBe(false);
  expect(quorum.isMetBy(new Set([1, 4, 9]))).toBe(false);
  expect(quorum.isMetBy(new Set([1, 3]))).toBe(true);
});

test('counts a member that is listed twice as one voter', () => {
  const quorum = new Quorum(group(2, { members: [member(1), member(1), member(2)] }));
  expect(quorum.size).toBe(2);
  expect(quorum.isMetBy(new Set([1]))).toBe(false);
});

test('returns the highest number that a majority has reached', () => {
  // The second highest of three, and the third highest of four, where two are not a majority.
  const reached = (count: number, through: readonly number[]) =>
    new Quorum(group(count)).highestReached((voter) => through[voter - 1] ?? 0);
  expect(reached(3, [5, 9, 2])).toBe(5);
  expect(reached(4, [5, 9, 2, 7])).toBe(5);
  expect(reached(5, [5, 9, 2, 7, 1])).toBe(5);
  expect(reached(1, [5])).toBe(5);
  expect(reached(3, [10, 9, 100])).toBe(10);
});

test('has no quorum without voters', () => {
  // A replica without a configuration must not decide anything (S10).
  const quorum = new Quorum(emptyMembership);
  expect(quorum.isMetBy(new Set())).toBe(false);
  expect(quorum.highestReached(() => 7)).toBe(-Infinity);
});
