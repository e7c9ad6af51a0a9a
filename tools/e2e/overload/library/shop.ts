/** An order service with a schema, a timer and a side effect, whose handlers have a fixed cost. */
import { defineMachine, effect, timer } from '@rsl/node';
import { z } from 'zod';

/** High enough that the group is the limit, and not the callers, at ten times its capacity. */
export const costMs = 3;

/** A machine sees neither the clock nor the process's globals, so the process extends `Atomics`. */
const work = (): void => Reflect.get(Atomics, 'occupyThread')(costMs);

export const shop = defineMachine({
  module: import.meta.url,
  state: () => ({
    orders: new Map<string, { item: string; count: number }>(),
    sold: new Map<string, number>(),
    /** The ID of each executed call. All attempts at one order have different IDs. */
    callIds: [] as number[],
  }),
  schemas: {
    order: z.strictObject({ id: z.string(), item: z.string(), count: z.int(), callId: z.int() }),
  },
  timers: { ship: timer<string>() },
  effects: { sendReceipt: effect<string>() },
  commands: {
    order({ callIds, orders, sold }, { callId, count, id, item }, { effects, timers }) {
      work();
      callIds.push(callId);
      if (orders.has(id)) return;
      orders.set(id, { item, count });
      sold.set(item, (sold.get(item) ?? 0) + count);
      effects.sendReceipt(id);
      timers.after(5_000).ship(id);
    },
    ship: ({ orders }, id: string) => void orders.delete(id),
  },
  queries: {
    sold: ({ sold }, item: string) => sold.get(item) ?? 0,
    search({ orders }, id: string) {
      work();
      return orders.get(id);
    },
    callIds: ({ callIds }) => callIds,
  },
});
