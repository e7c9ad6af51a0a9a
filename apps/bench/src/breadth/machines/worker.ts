/** A machine with timers and side effects. */
import { defineMachine, effect, timer } from '@rsl/machine';

export const worker = defineMachine({
  module: import.meta.url,
  state: () => ({ fired: 0 }),
  timers: { fire: timer<number>() },
  effects: { send: effect<{ to: string; text: string }>() },
  commands: {
    ping: () => 'pong',
    fire(state, _index: number) {
      state.fired += 1;
    },
    /** Returns how many timers will have fired after these. */
    schedule(state, count: number, { timers }) {
      for (let i = 0; i < count; i += 1) timers.after(1).fire(i);
      return state.fired + count;
    },
    scheduleAndCancel(_state, count: number, { timers }) {
      let canceled = 0;
      for (let i = 0; i < count; i += 1)
        if (timers.cancel(timers.after(60_000).fire(i))) canceled += 1;
      return canceled;
    },
    record(_state, count: number, { effects }) {
      for (let i = 0; i < count; i += 1) effects.send({ to: `user-${i}`, text: 'hello' });
    },
  },
  queries: { fired: (state) => state.fired },
});
