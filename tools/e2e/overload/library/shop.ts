/** An order service with a schema, a timer and a side effect, whose handlers have a fixed cost. */
import { defineMachine, effect, timer } from '@rsl/node';
import { z } from 'zod';

/** The cost of each step of a job, which a caller, a timer, an effect or a session may start. */
export const jobStepMs = 50;

/**
 * A machine sees neither the clock nor the process's globals, so the process extends `Atomics`.
 * The default is the node's `costMs`.
 */
const work = (ms?: number): void => Reflect.get(Atomics, 'occupyThread')(ms);

function step(state: { steps: number }): void {
  work(jobStepMs);
  state.steps += 1;
}

export const shop = defineMachine({
  module: import.meta.url,
  state: () => ({
    orders: new Map<string, { item: string; count: number }>(),
    sold: new Map<string, number>(),
    /** The ID of each executed call. All attempts at one order have different IDs. */
    callIds: [] as number[],
    steps: 0,
    /** The sessions whose end is a step. */
    holders: new Set<string | undefined>(),
  }),
  schemas: {
    order: z.strictObject({ id: z.string(), item: z.string(), count: z.int(), callId: z.int() }),
  },
  timers: { ship: timer<string>(), step: timer() },
  effects: { sendReceipt: effect<string>(), callStep: effect<number>() },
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
    ping() {},
    step,
    hold: ({ holders }, _: undefined, { session }) => void holders.add(session),
    planTimers(_, count: number, { timers }) {
      for (let i = 0; i < count; i += 1) timers.after(500).step();
    },
    planEffects(_, count: number, { effects }) {
      for (let i = 0; i < count; i += 1) effects.callStep(i);
    },
  },
  sessionEnded(state, session) {
    if (state.holders.delete(session)) step(state);
  },
  queries: {
    sold: ({ sold }, item: string) => sold.get(item) ?? 0,
    search({ orders }, id: string) {
      work();
      return orders.get(id);
    },
    callIds: ({ callIds }) => callIds,
    steps: ({ steps }) => steps,
  },
});
