import { expect, test } from 'vitest';
import { SourceSelector } from '../../src/protocol/source-selector.ts';
import { FetchTarget } from '../../src/protocol/fetch-target.ts';
import { createFakeSnapshot } from './fake-snapshot-service.ts';
import { membershipOf } from './test-cluster.ts';

const metaAt = (slot: number) => createFakeSnapshot(slot, 100, membershipOf([1, 2])).meta;

function stage(dispatchedThrough = 0) {
  const sources = new SourceSelector(() => 0);
  const wish = new FetchTarget({ giveUpMs: 1_000, dispatchedThrough: () => dispatchedThrough });
  return { sources, wish };
}

test('what does not cover the slot that is needed, or goes back, does not serve', () => {
  const { wish } = stage(90);
  expect(wish.isSatisfiedBy(metaAt(100))).toBe(false);
  wish.goal = { neededSlot: 95, purpose: 'state' };
  expect(wish.isSatisfiedBy(metaAt(94))).toBe(false);
  expect(wish.isSatisfiedBy(metaAt(95))).toBe(true);
  wish.goal = { neededSlot: 80, purpose: 'state' };
  expect(wish.isSatisfiedBy(metaAt(90))).toBe(false);
  wish.goal = { neededSlot: 80, purpose: 'store' };
  expect(wish.isSatisfiedBy(metaAt(90))).toBe(true);
});

test('the newest that serves is chosen of those that the best source has', () => {
  const { sources, wish } = stage();
  wish.goal = { neededSlot: 10, purpose: 'state' };
  expect(wish.chooseOffer(sources, 0)).toBeUndefined();
  sources.onOffer(1, [metaAt(300)], true);
  sources.onOffer(2, [metaAt(200), metaAt(100), metaAt(5)], false);
  expect(wish.chooseOffer(sources, 0)).toEqual({ from: 2, meta: metaAt(200) });
});

test('what was begun is chosen before all others, and waited for until giveUpMs', () => {
  const { sources, wish } = stage();
  wish.goal = { neededSlot: 10, purpose: 'state' };
  sources.onOffer(2, [metaAt(200), metaAt(100)], false);
  wish.onCopyStarted(metaAt(100), 0);
  expect(wish.chooseOffer(sources, 0)?.meta.slot).toBe(100);
  sources.removeOffer(2, metaAt(100).digest);
  expect(wish.chooseOffer(sources, 999)).toBeUndefined();
  expect(wish.chooseOffer(sources, 1_000)?.meta.slot).toBe(200);
});

test('what is wanted anew is waited for anew', () => {
  const { sources, wish } = stage();
  wish.goal = { neededSlot: 10, purpose: 'state' };
  sources.onOffer(2, [metaAt(200)], false);
  wish.onCopyStarted(metaAt(100), 0);
  wish.resetTimeout();
  expect(wish.chooseOffer(sources, 5_000)).toBeUndefined();
  expect(wish.chooseOffer(sources, 5_999)).toBeUndefined();
  expect(wish.chooseOffer(sources, 6_000)?.meta.slot).toBe(200);
});

test('what was begun and does not serve any more is waited for no longer', () => {
  const { sources, wish } = stage(150);
  wish.goal = { neededSlot: 151, purpose: 'state' };
  sources.onOffer(2, [metaAt(200), metaAt(100)], false);
  wish.onCopyStarted(metaAt(100), 0);
  expect(wish.chooseOffer(sources, 0)?.meta.slot).toBe(200);
});

test('a leader is asked when the others have failed three times more, and not before', () => {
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

test('of equal sources any may be drawn', () => {
  const drawn = [0, 1].map((n) => {
    const sources = new SourceSelector(() => n);
    sources.onOffer(1, [metaAt(100)], false);
    sources.onOffer(2, [metaAt(100)], false);
    return sources.selectSource(metaAt(100).digest);
  });
  expect(drawn).toEqual([1, 2]);
});

test('no more sources are remembered than any group has', () => {
  const sources = new SourceSelector(() => 0);
  for (let id = 1; id <= 300; id += 1) sources.onOffer(id, [metaAt(id)], false);
  expect(sources.bestOffer(() => true)?.meta.slot).toBe(256);
});
