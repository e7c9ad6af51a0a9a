/**
 * The state machine for `rsl-bench --api typed --load orders`. Like a typical application, it has
 * schemas, string IDs, nested rows, an index, a timer and a side effect.
 */
import {
  ApplicationError,
  defineMachine,
  defineSlice,
  effect,
  timer,
  type TimerId,
} from '@rsl/node';
import { z } from 'zod';

/** The number of items, and also of customers. */
export const catalogSize = 10_000;
export const initialStock = 1e9;
export const lowestPrice = 100;
const reservationMs = 600_000;

export const itemIdOf = (n: number): string => `item-${n}`;
export const customerIdOf = (n: number): string => `customer-${n}`;

const name = z.string().min(1).max(100);
const line = z.object({ item: name, count: z.int().positive() });
export const schemas = {
  reserve: z.object({ id: name, customer: name, lines: z.array(line) }),
  buy: z.object({ id: name, withReceipt: z.boolean() }),
  ship: name,
};

export type NewOrder = z.infer<typeof schemas.reserve>;

interface Order extends Omit<NewOrder, 'id'> {
  readonly total: number;
  status: 'reserved' | 'bought';
  readonly createdAt: Date;
  readonly expiry: TimerId;
}

export function createShop(size = catalogSize) {
  const all = Array.from({ length: size }, (_, n) => n);
  return {
    items: new Map(all.map((n) => [itemIdOf(n), { stock: initialStock, price: lowestPrice + n }])),
    customers: new Map(all.map((n) => [customerIdOf(n), { spent: 0, open: new Set<string>() }])),
    orders: new Map<string, Order>(),
  };
}

type Shop = ReturnType<typeof createShop>;

function rowOf<Row>(rows: Map<string, Row>, id: string): Row {
  const row = rows.get(id);
  if (row === undefined) throw new ApplicationError('not-found', `${id} does not exist`);
  return row;
}

function addOrder({ customers, items, orders }: Shop, order: NewOrder, expiry: TimerId) {
  const { customer, id, lines } = order;
  let total = 0;
  for (const { count, item } of lines) {
    const row = rowOf(items, item);
    if (row.stock < count) throw new ApplicationError('sold-out', `${item} is sold out`);
    row.stock -= count;
    total += row.price * count;
  }
  orders.set(id, { customer, lines, total, status: 'reserved', createdAt: new Date(), expiry });
  rowOf(customers, customer).open.add(id);
  return { id, total };
}

function removeOrder({ customers, orders }: Shop, id: string): void {
  rowOf(customers, rowOf(orders, id).customer).open.delete(id);
  orders.delete(id);
}

/** The soak test adds this slice to its own machine. */
export const orderSlice = defineSlice(createShop, {
  schemas,
  timers: { expire: timer<string>() },
  effects: { receipt: effect<{ id: string; total: number }>() },
  commands: {
    reserve: (state, order, { timers }) =>
      addOrder(state, order, timers.after(reservationMs).expire(order.id)),
    buy({ customers, orders }, { id, withReceipt }, { effects, timers }) {
      const order = rowOf(orders, id);
      timers.cancel(order.expiry);
      rowOf(customers, order.customer).spent += order.total;
      if (withReceipt) effects.receipt({ id, total: order.total });
      order.status = 'bought';
      return order.status;
    },
    ship: removeOrder,
    expire: removeOrder,
  },
  queries: {
    balance: ({ customers }, id: string) => customers.get(id)?.spent ?? 0,
    /** The units sold of each item, the amount spent by each customer, and the open orders. */
    totals({ customers, items, orders }) {
      const totals = new Map([['open orders', orders.size]]);
      for (const [id, { stock }] of items) totals.set(id, initialStock - stock);
      for (const [id, { spent }] of customers) totals.set(id, spent);
      return totals;
    },
  },
});

export const shop = defineMachine({
  module: import.meta.url,
  state: createShop,
  slices: { orderSlice },
});
