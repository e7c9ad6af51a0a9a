/** Tests the advice in the message of a replay mismatch. */
import { expect, test } from 'vitest';
import { ReplayMismatchError } from './replay-mismatch.ts';

test('a diverged replica on another runtime is advised to try the original one first', () => {
  const jsRuntimes = { original: 'Node 20', current: 'Node 24' };
  const mismatch = { kind: 'diverged', slot: 7, suspects: undefined, jsRuntimes } as const;
  expect(new ReplayMismatchError(mismatch).message).toMatch(
    /originally ran on Node 20.*fails on the original runtime too, then this replica has diverged/,
  );
});
