// stock-test.mjs: runs the machine under simulated crashes, partitions and disk faults.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulateMachine } from '@rsl/simulator';
import { stock } from './stock.mjs';

await test('no count becomes negative', async () => {
  await simulateMachine(stock, {
    command: (random) =>
      random.pick([
        { name: 'add', args: { item: 'apple', count: 1 } },
        { name: 'take', args: 'apple' },
      ]),
    invariant: ({ counts }) => assert.ok([...counts.values()].every((count) => count >= 0)),
  });
});
