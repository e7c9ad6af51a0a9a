/** Tests the comparison of birth times that runtimes report with different precision. */
import { expect, test } from 'vitest';
import { compareFileIds } from './file-id.ts';

test.each([
  [5_682_692n, 5_000_000n, 'original'],
  [5_682_692n, 6_000_000n, 'copied'],
  [5_682_692n, 5_682_693n, 'copied'],
])('birth times of %d and %d ns give the copy status %s', (a, b, status) => {
  const bornAt = (birthNs: bigint) => ({ device: 1n, inode: 2n, birthNs });
  expect(compareFileIds(bornAt(a), bornAt(b))).toBe(status);
  expect(compareFileIds(bornAt(b), bornAt(a))).toBe(status);
});
