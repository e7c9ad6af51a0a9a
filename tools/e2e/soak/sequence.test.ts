/** Tests that the soak test notices lost and doubled writes. */
import { expect, test } from 'vitest';
import { Sequence, tailLength } from './sequence.ts';

/** Performs one write for each reply. `undefined` stands for a reply that was lost. */
async function write(...replies: (number[] | undefined)[]): Promise<number> {
  const sequence = new Sequence('list');
  for (const reply of replies) {
    if (reply !== undefined) await sequence.append(() => Promise.resolve(reply));
    else await sequence.append(() => Promise.reject(new Error('no reply'))).catch(() => {});
  }
  return sequence.acknowledged;
}

test('a write without a reply may execute at once, later or never', async () => {
  expect(await write([1], undefined, [1, 2, 3])).toBe(3);
  expect(await write([1], undefined, [1, 3], [1, 3, 2, 4])).toBe(4);
  expect(await write([1], undefined, [1, 3], [1, 3, 4])).toBe(4);
});

test('writes without a reply may push the last acknowledged one out of the list', async () => {
  const tail = Array.from({ length: tailLength }, (_, i) => i + 2);
  expect(await write([1], ...tail.slice(1).map(() => undefined), tail)).toBe(tailLength + 1);
});

test('a lost write is reported', async () => {
  await expect(write([1], [1, 2], [1, 3])).rejects.toThrow('write 2 was lost');
  await expect(write([1], undefined, [2, 3])).rejects.toThrow('write 1 was lost');
  await expect(write([1], [1])).rejects.toThrow('write 2 is missing');
});

test('a doubled write is reported', async () => {
  await expect(write([1], [1, 2, 2])).rejects.toThrow('write 2 was executed twice');
  await expect(write([1], [1, 1, 2])).rejects.toThrow('write 1 was executed twice');
  await expect(write([1], [1, 2], [1, 2, 1, 3])).rejects.toThrow('write 1 was executed twice');
  await expect(write(undefined, [1, 2], [1, 2, 1, 3])).rejects.toThrow('1 was executed twice');
});
