/** Tests what a MemoryBudget refuses, when it holds connections back, and which ones it closes. */
import { expect, test } from 'vitest';
import { type MemoryAccount, MemoryBudget } from './memory-budget.ts';

function createFixture(bytesMax = 1_000) {
  const measure = () => ({ oldBytes: 0, youngBytes: 0 });
  const heap = { sizeBytes: 0, clientBytes: 0, measure, collectGarbage: async () => {} };
  const budget = new MemoryBudget(bytesMax, heap);
  const evicted: string[] = [];
  const open = (name: string, initialBytes: number, user = '') => {
    const state = { bytes: initialBytes };
    const account = budget.open({
      measure: () => state.bytes,
      measureHeap: () => state.bytes / 2,
      evict: () => void evicted.push(name),
    });
    if (user !== 'guest') account.logIn(user, /* connectionBytes */ 0);
    account.update();
    return { account, state };
  };
  return { budget, evicted, heap, open };
}

/** Returns how often `reserve` succeeds. */
function countUntilRefused(reserve: () => void): number {
  for (let count = 0; ; count += 1) {
    try {
      reserve();
    } catch (error) {
      expect(error).toMatchObject({ code: 'RSL_OVERLOADED', limit: 'clientBytesMax' });
      return count;
    }
  }
}

const fill = (account: MemoryAccount): number => countUntilRefused(() => account.reserve(1_000));

test('a connection may reserve a quarter of the budget, and a user three eighths', () => {
  const { budget, open } = createFixture(8_000_000);
  const counts = ['a', 'a', 'a', 'b'].map((user) => fill(open('', 0, user).account));
  // The third connection gets only what any small one may have.
  expect(counts).toEqual([2_000, 1_000, 2, 999]);
  expect(budget.bytes).toBe(4_001_000);
});

test('what was accepted may grow after new reservations are refused', () => {
  const { account } = createFixture(8_000_000).open('', 0);
  fill(account);
  expect(countUntilRefused(() => account.reserveMore(1_000))).toBe(1_000);
});

test('without authentication, one connection leaves as much room as a user would', () => {
  const { open } = createFixture(8_000_000);
  const { account } = open('', 0);
  countUntilRefused(() => account.reserveMore(1_000));
  expect(fill(open('', 0).account)).toBe(1_000);
});

test.each([0, 1_000])('a user with any number of connections leaves room (%i)', (bytes) => {
  const { budget } = createFixture(16_000_000);
  const connect = (user: string): MemoryAccount => {
    const account = budget.open();
    account.logIn(user, 12_000);
    return account;
  };
  const count = countUntilRefused(() => (bytes === 0 ? connect('a') : fill(connect('a'))));
  expect(count).toBeGreaterThan(200);
  expect(fill(connect('b'))).toBeGreaterThan(400);
});

test('reports what is on the heap, and returns everything when an account closes', () => {
  const { budget, heap, open } = createFixture(100_000);
  const { account } = open('', 20);
  account.logIn('a', 100);
  account.reserve(5_000, 1_000);
  account.takeOver(200_000, 0);
  expect([budget.bytes, heap.clientBytes]).toEqual([205_120, 1_110]);
  account.close();
  account.release(5_000, 1_000);
  expect([budget.bytes, heap.clientBytes]).toEqual([0, 0]);
});

test('keeps the reservations of an evicted connection until its account closes', () => {
  const { budget, evicted, open } = createFixture();
  const { account, state } = open('large', 0);
  account.reserve(200);
  state.bytes = 900;
  account.update();
  expect([evicted, budget.bytes]).toEqual([['large'], 200]);
});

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

test('closes no connection of a user that holds little, however long it has stalled', () => {
  const { evicted, open } = createFixture();
  open('victim', 300, 'a');
  for (let i = 0; i < 20; i += 1) open('flood', 100, 'b');
  expect(new Set(evicted)).toEqual(new Set(['flood']));
});

test('closes connections that have not logged in first, except for a few', () => {
  const { evicted, open } = createFixture();
  open('user', 900);
  for (const name of ['a', 'b', 'c']) open(name, 40, 'guest');
  expect(evicted).toEqual(['a', 'b']);
});

function connectTo(budget: MemoryBudget, user: string): MemoryAccount {
  const account = budget.open();
  account.logIn(user, 12 * 1024);
  return account;
}

test('thousands of small accounts of one user leave room for other users', () => {
  const { budget } = createFixture(512_000_000);
  for (let i = 0; i < 4_000; i += 1) {
    const account = connectTo(budget, 'a');
    countUntilRefused(() => account.reserveMore(50_000));
  }
  expect(() => connectTo(budget, 'b').reserve(20_000_000)).not.toThrow();
});

test('a thousand clients fit in the budget of a 128 MiB heap', () => {
  const { budget } = createFixture(16 * 2 ** 20);
  expect(countUntilRefused(() => connectTo(budget, ''))).toBeGreaterThan(1_000);
});

test('abandoned commands keep only their own user from logging in', () => {
  const { budget, evicted, open } = createFixture(1_000_000);
  const account = connectTo(budget, 'a');
  account.abandon(900_000, 0);
  expect(() => connectTo(budget, 'a')).toThrow('clientBytesMax');
  connectTo(budget, 'b').reserve(100_000);
  open('other', 500_000, 'b');
  expect(evicted).toEqual([]);
  account.abandon(-900_000, 0);
  expect(() => connectTo(budget, 'a')).not.toThrow();
});

test('one message at a time may exceed the budget', () => {
  const budget = new MemoryBudget(1_000);
  const evicted: string[] = [];
  const send = (name: string): MemoryAccount => {
    const evict = (): void => void evicted.push(name);
    const account = budget.open({ measure: () => 5_010, measureLargeMessage: () => 5_000, evict });
    account.logIn('', /* connectionBytes */ 0);
    account.update();
    return account;
  };
  send('first').close();
  send('second');
  expect(evicted).toEqual([]);
  send('third');
  expect(evicted).toContain('third');
});
