/** Tests when and from which replica missing slots are requested. */
import { expect, test } from 'vitest';
import { zeroDelayLinks } from '../links/link-view.ts';
import { CatchUpScheduler } from './catch-up-scheduler.ts';
import { learnReply } from '../../../test/paxos/fixture.ts';

const sources = [1, 3, 4];

test('does not request a slot that is missing only briefly', () => {
  // A reordered 2a arrives within the grace period of 25 ms.
  const catchUp = new CatchUpScheduler(200);
  expect(catchUp.nextSource(5, sources, 25, 0)).toBeUndefined();
  expect(catchUp.nextSource(5, sources, 25, 24)).toBeUndefined();
  expect(catchUp.nextSource(6, sources, 25, 25)).toBeUndefined();
  expect(catchUp.nextSource(6, sources, 25, 50)).toBe(1);
});

test('sends one request at a time, and tries the next source after a timeout', () => {
  // The source that was asked may be down (L6).
  const catchUp = new CatchUpScheduler(200);
  expect(catchUp.nextSource(5, sources, 0, 0)).toBe(1);
  expect(catchUp.nextSource(5, sources, 0, 199)).toBeUndefined();
  expect(catchUp.nextSource(5, sources, 0, 200)).toBe(3);
  expect(catchUp.nextSource(5, sources, 0, 400)).toBe(4);
  expect(catchUp.nextSource(5, sources, 0, 600)).toBe(1);
});

test('stays with a source that returned values', () => {
  // That source probably has the remaining values too.
  const catchUp = new CatchUpScheduler(200);
  expect(catchUp.nextSource(5, sources, 0, 0)).toBe(1);
  expect(catchUp.nextSource(5, sources, 0, 200)).toBe(3);
  expect(catchUp.onReply(3, learnReply(5, ['a', 'b']))).toBe(true);
  expect(catchUp.nextSource(7, sources, 0, 210)).toBe(3);
  expect(catchUp.nextSource(7, sources, 0, 410)).toBe(1);
});

test('does not return to an earlier source that has gone silent', () => {
  // In a rolling restart, a replica catches up from the leader, which is stopped next.
  let silent = 0;
  const catchUp = new CatchUpScheduler(200, { ...zeroDelayLinks, isSilent: (id) => id === silent });
  expect(catchUp.nextSource(5, [1, 3], 0, 0)).toBe(1);
  catchUp.onReply(1, learnReply(5, ['a']));
  silent = 1;
  expect(catchUp.nextSource(90, [3, 1], 0, 5_000)).toBe(3);
});

test('does not return to an earlier source that is no longer listed', () => {
  const catchUp = new CatchUpScheduler(200);
  catchUp.nextSource(1, [2], 0, 0);
  catchUp.onReply(2, learnReply(1, ['x']));
  expect(catchUp.nextSource(2, [3], 0, 0)).toBe(3);
});

test('asks silent sources last, but in every round', () => {
  // Followers send each other nothing, so a silent source may well be up (L6).
  const catchUp = new CatchUpScheduler(200, { ...zeroDelayLinks, isSilent: (id) => id !== 4 });
  const asked = [0, 1, 2, 3, 4, 5].map((i) => catchUp.nextSource(5, sources, 0, 200 * i));
  expect(asked).toEqual([4, 1, 3, 4, 1, 3]);
});

test('moves on from a source that returned nothing', () => {
  const catchUp = new CatchUpScheduler(200);
  expect(catchUp.nextSource(5, sources, 0, 0)).toBe(1);
  expect(catchUp.onReply(1, learnReply(5, []))).toBe(false);
  expect(catchUp.nextSource(5, sources, 0, 1)).toBe(3);
});

test('ignores a reply that does not match the pending request', () => {
  // The request stays pending after a reply from another source or for another slot.
  const catchUp = new CatchUpScheduler(200);
  expect(catchUp.onReply(1, learnReply(5, ['a']))).toBe(false);
  expect(catchUp.nextSource(5, sources, 0, 0)).toBe(1);
  expect(catchUp.onReply(3, learnReply(5, ['a']))).toBe(false);
  expect(catchUp.onReply(1, learnReply(4, ['a']))).toBe(false);
  expect(catchUp.nextSource(5, sources, 0, 100)).toBeUndefined();
});

test('returns no source if there are none', () => {
  expect(new CatchUpScheduler(200).nextSource(5, [], 0, 0)).toBeUndefined();
});
