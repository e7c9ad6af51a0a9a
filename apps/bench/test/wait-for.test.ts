/** Tests which results end a wait. */
import { expect, test } from 'vitest';
import { waitFor } from '../src/wait-for.ts';

test.each([0, '', null])('waits past undefined and false, but resolves with %j', async (value) => {
  const results = [undefined, false, value];
  expect(await waitFor('a value', () => results.shift())).toBe(value);
});
