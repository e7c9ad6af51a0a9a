// A machine with the same results on every runtime. A timer ships each parcel, and an effect then
// reports its delivery.
import { defineMachine, effect, timer } from '@rsl/node';

export const machine = defineMachine({
  module: import.meta.url,
  state: () => ({ numbers: new Map(), underway: new Set(), deliveredCount: 0 }),
  timers: { ship: timer() },
  effects: { deliver: effect() },
  commands: {
    order({ numbers }, id, { timers }) {
      numbers.set(id, numbers.size + 1);
      timers.after(50).ship(id);
      return numbers.size;
    },
    ship({ underway }, id, { effects }) {
      underway.add(id);
      effects.deliver(id);
    },
    delivered(state, id) {
      if (state.underway.delete(id)) state.deliveredCount += 1;
    },
  },
  queries: {
    numberOf: ({ numbers }, id) => numbers.get(id),
    orderCount: ({ numbers }) => numbers.size,
    deliveredCount: (state) => state.deliveredCount,
    all: ({ numbers }) => [...numbers],
  },
});
