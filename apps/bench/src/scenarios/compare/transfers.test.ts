/** Tests that the check of the balances can fail. */
import { expect, test } from 'vitest';
import { accountCount } from '../../typed/machines/bank.ts';
import { RandomTransfers } from './transfers.ts';

async function sendTransfers() {
  const transfers = new RandomTransfers();
  const balances = Array.from({ length: accountCount }, () => 0);
  const apply = async (payer: number, payee: number, amount: number): Promise<void> => {
    balances[payer] = (balances[payer] as number) - amount;
    balances[payee] = (balances[payee] as number) + amount;
  };
  for (let i = 0; i < 100; i += 1) await transfers.send(apply);
  return { apply, balances, transfers };
}

test('accepts the balances of the acknowledged transfers, and ignores a refused one', async () => {
  const { balances, transfers } = await sendTransfers();
  await expect(transfers.send(() => Promise.reject(new Error('refused')))).rejects.toThrow();
  expect(() => transfers.verify(balances)).not.toThrow();
});

test('rejects a transfer that was acknowledged but lost', async () => {
  const { balances, transfers } = await sendTransfers();
  await transfers.send(async () => {});
  expect(() => transfers.verify(balances)).toThrow(/account \d+ has a balance of/);
});

test('rejects an extra transfer, although the sum of the balances is right', async () => {
  const { apply, balances, transfers } = await sendTransfers();
  await apply(accountCount - 2, accountCount - 1, 1);
  expect(() => transfers.verify(balances)).toThrow('account 99998 has a balance of');
});

test('rejects a missing account', async () => {
  const { balances, transfers } = await sendTransfers();
  expect(() => transfers.verify(balances.slice(1))).toThrow('99999 accounts instead of 100000');
});
