/** Tests the order workload against its machine, and that the check of its totals can fail. */
import { testMachine } from '@rsl/machine';
import { expect, test } from 'vitest';
import { shop } from './machines/shop.ts';
import { RandomOrders } from './shop.ts';

test('callers complete their orders, and the check finds what is missing', async () => {
  const { commands, queries } = await testMachine(shop);
  const orders = new RandomOrders();
  const measurement = await orders.measure([commands, commands], { ms: 0, withReceipt: true });
  expect(measurement).toMatchObject({ completed: 6, errors: 0 });
  const totals = await queries.totals();
  orders.verify(totals, 2);
  expect(() => orders.verify(totals, 1)).toThrow('only 1 of 2 receipts');

  const order = orders.create();
  expect(() => orders.verify(totals, 2)).toThrow('the total of item-');
  await commands.reserve(order);
  const withOpenOrder = await queries.totals();
  expect(() => orders.verify(withOpenOrder, 2)).toThrow('open orders is 1 instead of 0');
});
