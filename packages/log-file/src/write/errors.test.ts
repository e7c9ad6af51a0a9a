/** Tests the advice in the errors of the write path. */
import { expect, test } from 'vitest';
import { appendBytesMax, appendLimitError } from './errors.ts';

test('advises raising an append limit only if the limit is an option', () => {
  const tooLarge = appendLimitError(appendBytesMax + 1, 0, 2 * appendBytesMax);
  expect(tooLarge.message).toContain('; use smaller appends, then restart');
  expect(appendLimitError(2, 9, 10).message).toContain('raise waitingBytesMax');
});
