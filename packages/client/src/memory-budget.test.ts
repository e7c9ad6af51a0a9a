/** Tests when a BufferBudget holds connections back, and which ones it closes. */
import { expect, test } from 'vitest';
import { BufferBudget } from './buffer-budget.ts';

function createFixture(extraBytesMax = 0) {
  const budget = new BufferBudget(1_000);
  const evicted: string[] = [];
  const open = (name: string, initialBytes: number, isLoggedIn = true) => {
    const state = { bytes: initialBytes };
    const holder = {
      measure: () => state.bytes,
      isLoggedIn: () => isLoggedIn,
      evict: () => void evicted.push(name),
    };
    const account = budget.open(holder, extraBytesMax);
    account.update();
    return { account, state };
  };
  return { budget, evicted, open };
}

test('holds back only connections above an equal share, once half of the budget is used', () => {
  const { evicted, open } = createFixture();
  const [large, small] = [open('large', 400), open('small', 50)];
  expect(large.account.isOverShare()).toBe(false);
  open('third', 100);
  expect([large.account.isOverShare(), small.account.isOverShare()]).toEqual([true, false]);
  expect(evicted).toEqual([]);
});

test('closes stalled connections rather than a larger one that has just started', () => {
  const { budget, evicted, open } = createFixture();
  for (const name of ['a', 'b', 'c', 'd']) open(name, 200);
  open('new', 300);
  expect(evicted).toEqual(['a', 'b']);
  expect(budget.bytes).toBe(700);
});

test('spares an old connection that completes its work', () => {
  const { evicted, open } = createFixture();
  const steady = open('steady', 400);
  open('stalled', 400);
  steady.account.onProgress();
  open('new', 300);
  expect(evicted).toEqual(['stalled']);
});

test('measures again before it closes anything', () => {
  const { evicted, open } = createFixture();
  open('drained', 900).state.bytes = 0;
  open('new', 300);
  expect(evicted).toEqual([]);
});

test('lets only the largest connection exceed the budget, and only by its allowance', () => {
  const { evicted, open } = createFixture(5_000);
  open('first', 4_000);
  open('small', 500);
  expect(evicted).toEqual([]);
  const second = open('second', 4_000);
  expect(evicted).toEqual(['first']);
  second.state.bytes = 7_000;
  second.account.update();
  expect(evicted).toContain('second');
});

test('closes no client that has logged in for the sake of those that have not', () => {
  const { evicted, open } = createFixture();
  open('user', 950);
  for (const name of ['a', 'b']) open(name, 40, /* isLoggedIn */ false);
  expect(evicted).toEqual(['a', 'b']);
});
