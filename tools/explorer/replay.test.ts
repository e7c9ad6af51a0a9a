/** Traces of the explorer, pasted as it prints them. */
import { expect, test } from 'vitest';
import { replay } from './replay.ts';

test('a new leader adopts the vote with the highest ballot', async () => {
  const skipped = await replay('three-ballots', [
    [2, 'campaign'],
    [1, 'receive 1a from 2: ballot 1.1.2'],
    [2, 'receive 1b from 1: ballot 1.1.2'],
    [1, 'campaign'],
    [3, 'receive 1a from 1: ballot 1.2.1'],
    [1, 'receive 1b from 3: ballot 1.2.1'],
    [1, 'propose'],
    [1, 'campaign'],
    [3, 'receive 2a from 1: ballot 1.2.1, slot 1, value a1'],
    [2, 'propose'],
    [2, 'receive 1a from 1: ballot 1.3.1'],
    [1, 'receive 1b from 2: ballot 1.3.1, reports [slot 1, ballot 1.1.2, value b1]'],
  ]);
  expect(skipped).toEqual([]);
});

test('a message that was never sent cannot be received', async () => {
  const unsent = [2, 'receive 1a from 1: ballot 1.1.1'] as const;
  expect(await replay('three-ballots', [unsent, [1, 'campaign'], unsent])).toEqual([unsent]);
});
