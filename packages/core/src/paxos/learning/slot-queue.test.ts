/** Tests the queue of consecutive slots. */
import { expect, test } from 'vitest';
import { SlotQueue } from './slot-queue.ts';

test.each([1, 2 ** 31 - 20, 2 ** 32 - 20, 2 ** 52])(
  'keeps each item in its slot while it wraps around and grows, from slot %d',
  (first) => {
    const queue = new SlotQueue<number>(first);
    for (let i = 0; i < 100; i += 1) {
      queue.push(i);
      if (i % 3 === 2) expect(queue.shift()).toBe((i - 2) / 3);
    }
    expect(queue).toMatchObject({ firstSlot: first + 33, nextSlot: first + 100, size: 67 });
    for (let i = -200; i < 300; i += 1)
      expect(queue.at(first + i)).toBe(i >= 33 && i < 100 ? i : undefined);
  },
);

test('forgets its items on a reset', () => {
  const queue = new SlotQueue<string>(1);
  queue.push('old');
  queue.reset(5);
  expect([queue.size, queue.at(1), queue.at(5)]).toEqual([0, undefined, undefined]);
  queue.push('new');
  expect(queue.at(5)).toBe('new');
});

test.runIf(CONTRACTS)('refuses to remove an item from an empty queue', () => {
  expect(() => new SlotQueue(1).shift()).toThrow('queue-1');
});
