/** Checks that frozen views are isolated. Otherwise saves would look unrealistically cheap. */
import { expect, test } from 'vitest';
import { PagedStore, type ValueWriter } from './paged-store.ts';

const readView = (view: Iterable<[number, ValueWriter]>): Record<number, string> =>
  Object.fromEntries(
    Array.from(view, ([key, write]) => {
      const value = Buffer.alloc(2);
      write(value, 0);
      return [key, value.toString()];
    }),
  );

test('a frozen view ignores later writes', () => {
  const store = new PagedStore(2);
  const patch = (key: number, text: string): void => store.patch(key, Buffer.from(text));
  patch(1, 'ab');
  patch(2, 'cd');
  const first = store.freeze();
  patch(1, 'e');
  const second = store.freeze();
  patch(1, 'f');
  expect(readView(first)).toEqual({ 1: 'ab', 2: 'cd' });
  patch(2, 'g');
  expect(readView(second)).toEqual({ 1: 'eb', 2: 'cd' });
  const third = store.freeze();
  patch(1, 'h');
  patch(3, 'i');
  expect(readView(third)).toEqual({ 1: 'fb', 2: 'gd' });
  expect(readView(store.freeze())).toEqual({ 1: 'hb', 2: 'gd', 3: 'i\0' });
});
