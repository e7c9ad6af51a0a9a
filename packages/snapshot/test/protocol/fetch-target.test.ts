/** Tests how `FetchTarget` chooses a snapshot and `SourceSelector` chooses a peer. */
import { expect, test } from 'vitest';
import { SourceSelector } from '../../src/protocol/source-selector.ts';
import { FetchTarget } from '../../src/protocol/fetch-target.ts';
import { createFakeSnapshot } from './fake-snapshot-service.ts';
import { membershipOf } from './test-cluster.ts';

const metaAt = (slot: number) => createFakeSnapshot(slot, 100, membershipOf([1, 2])).meta;

function setUp(dispatchedThrough = 0) {
  const sources = new SourceSelector(() => 0);
  const target = new FetchTarget({ noSourceMs: 1_000, dispatchedThrough: () => dispatchedThrough });
  return { sources, target };
}

test('a snapshot must cover the needed slot, and be ahead of the state to be installed', () => {
  const { target } = setUp(90);
  expect(target.isSatisfiedBy(metaAt(100))).toBe(false);
  target.goal = { neededSlot: 95, purpose: 'install' };
  expect(target.isSatisfiedBy(metaAt(94))).toBe(false);
  expect(target.isSatisfiedBy(metaAt(95))).toBe(true);
  target.goal = { neededSlot: 80, purpose: 'install' };
  expect(target.isSatisfiedBy(metaAt(90))).toBe(false);
  target.goal = { neededSlot: 80, purpose: 'store' };
  expect(target.isSatisfiedBy(metaAt(90))).toBe(true);
});

test('chooses the newest suitable snapshot of the best source', () => {
  const { sources, target } = setUp();
  target.goal = { neededSlot: 10, purpose: 'install' };
  expect(target.chooseOffer(sources, 0)).toBeUndefined();
  sources.onOffer(1, [metaAt(300)], true);
  sources.onOffer(2, [metaAt(200), metaAt(100), metaAt(5)], false);
  expect(target.chooseOffer(sources, 0)).toEqual({ from: 2, meta: metaAt(200) });
});

test('prefers a partially copied snapshot, and waits up to noSourceMs for an offer of it', () => {
  const { sources, target } = setUp();
  target.goal = { neededSlot: 10, purpose: 'install' };
  sources.onOffer(2, [metaAt(200), metaAt(100)], false);
  target.rememberPartialCopy(metaAt(100), 0);
  expect(target.chooseOffer(sources, 0)?.meta.slot).toBe(100);
  sources.removeOffer(2, metaAt(100).digest);
  expect(target.chooseOffer(sources, 999)).toBeUndefined();
  expect(target.chooseOffer(sources, 1_000)?.meta.slot).toBe(200);
});

test('resetTimeout restarts the wait for a partially copied snapshot', () => {
  const { sources, target } = setUp();
  target.goal = { neededSlot: 10, purpose: 'install' };
  sources.onOffer(2, [metaAt(200)], false);
  target.rememberPartialCopy(metaAt(100), 0);
  target.resetTimeout();
  expect(target.chooseOffer(sources, 5_000)).toBeUndefined();
  expect(target.chooseOffer(sources, 5_999)).toBeUndefined();
  expect(target.chooseOffer(sources, 6_000)?.meta.slot).toBe(200);
});

test('does not wait for a partially copied snapshot that the state has passed', () => {
  const { sources, target } = setUp(150);
  target.goal = { neededSlot: 151, purpose: 'install' };
  sources.onOffer(2, [metaAt(200), metaAt(100)], false);
  target.rememberPartialCopy(metaAt(100), 0);
  expect(target.chooseOffer(sources, 0)?.meta.slot).toBe(200);
});

test('prefers a follower to the leader until the follower has failed more than three times', () => {
  const sources = new SourceSelector(() => 0);
  sources.onOffer(1, [metaAt(100)], true);
  sources.onOffer(2, [metaAt(100)], false);
  const { digest } = metaAt(100);
  for (let i = 0; i < 3; i += 1) {
    expect(sources.selectSource(digest)).toBe(2);
    sources.recordFailure(2);
  }
  sources.recordFailure(2);
  expect(sources.selectSource(digest)).toBe(1);
  sources.removePeer(1);
  expect(sources.selectSource(digest)).toBe(2);
});

test('breaks ties between sources at random', () => {
  const chosen = [0, 1].map((n) => {
    const sources = new SourceSelector(() => n);
    sources.onOffer(1, [metaAt(100)], false);
    sources.onOffer(2, [metaAt(100)], false);
    return sources.selectSource(metaAt(100).digest);
  });
  expect(chosen).toEqual([1, 2]);
});

test('tracks at most as many sources as a group can have members', () => {
  const sources = new SourceSelector(() => 0);
  for (let id = 1; id <= 300; id += 1) sources.onOffer(id, [metaAt(id)], false);
  expect(sources.bestOffer(() => true)?.meta.slot).toBe(255);
});
