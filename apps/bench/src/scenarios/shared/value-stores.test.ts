import { expect, test } from 'vitest';
import { valueStores, type ValueWriter } from './value-stores.ts';

// What is measured has to be a real frozen view: one that costs nothing would flatter a save.

const textsOf = (view: Iterable<[number, ValueWriter]>): Record<number, string> =>
  Object.fromEntries(
    Array.from(view, ([key, put]) => {
      const value = Buffer.alloc(2);
      put(value, 0);
      return [key, value.toString()];
    }),
  );

test.each(Object.entries(valueStores))('views of %s stay as they were frozen', (_, Holder) => {
  const holder = new Holder(2);
  const patch = (key: number, text: string): void => holder.patch(key, Buffer.from(text));
  patch(1, 'ab');
  patch(2, 'cd');
  const first = holder.freeze();
  patch(1, 'e');
  const second = holder.freeze();
  patch(1, 'f');
  expect(textsOf(first)).toEqual({ 1: 'ab', 2: 'cd' });
  patch(2, 'g');
  expect(textsOf(second)).toEqual({ 1: 'eb', 2: 'cd' });
  const third = holder.freeze();
  patch(1, 'h');
  patch(3, 'i');
  expect(textsOf(third)).toEqual({ 1: 'fb', 2: 'gd' });
  expect(textsOf(holder.freeze())).toEqual({ 1: 'hb', 2: 'gd', 3: 'i\0' });
});
