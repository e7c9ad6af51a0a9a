/** Tests the bank in simulated time, under crashes, partitions, message loss and disk faults. */
import { simulateMachine } from '@rsl/simulator';
import { expect, test } from 'vitest';
import { accounts, bank } from './bank.ts';

test('the bank conserves money', { timeout: 300_000 }, async () => {
  await simulateMachine(bank, {
    command: (random) => ({
      name: 'transfer',
      args: { from: random.pick(accounts), to: random.pick(accounts), amount: random.nextInt(40) },
    }),
    query: (random) => ({ name: 'balance', args: random.pick(accounts) }),
    invariant({ balances }) {
      const amounts = [...balances.values()];
      expect(amounts.reduce((sum, amount) => sum + amount)).toBe(300);
      expect(Math.min(...amounts)).toBeGreaterThanOrEqual(0);
    },
  });
});
