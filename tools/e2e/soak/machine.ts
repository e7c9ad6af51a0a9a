/** The application of the soak test. Its state is bounded as long as the library does its part. */
import { createShop, orderSlice } from '@rsl/bench/src/typed/machines/shop.ts';
import { defineMachine, effect, type SessionId } from '@rsl/node';
import { tailLength } from './sequence.ts';

/** Small, so that a leak of a few bytes per client shows in the size of a snapshot. */
export const catalogSize = 10;

export const machine = defineMachine({
  module: import.meta.url,
  state: () => ({
    lists: new Map<string, number[]>(),
    /** The sessions that have called `register`, and have not ended. */
    sessions: new Set<SessionId | undefined>(),
    /** The side effects that are recorded, but not yet confirmed. */
    jobs: new Set<number>(),
    jobsStarted: 0,
    ...createShop(catalogSize),
    receiptsSent: 0,
  }),
  slices: { orderSlice },
  effects: { runJob: effect<number>() },
  commands: {
    append({ lists }, write: { list: string; number: number; padding: string }) {
      const tail = [...(lists.get(write.list) ?? []), write.number].slice(-tailLength);
      lists.set(write.list, tail);
      return tail;
    },
    register: ({ sessions }, _: undefined, { session }) => void sessions.add(session),
    startJob(state, _: undefined, { effects }) {
      state.jobsStarted += 1;
      state.jobs.add(state.jobsStarted);
      effects.runJob(state.jobsStarted);
      return state.jobsStarted;
    },
    confirmJob: ({ jobs }, job: number) => void jobs.delete(job),
    countReceipt: (state) => (state.receiptsSent += 1),
  },
  queries: {
    /** `tag` only makes watches distinct. */
    highest: ({ lists }, { list }: { list: string; tag?: number }) =>
      Math.max(0, ...(lists.get(list) ?? [])),
    isPending: ({ jobs }, job: number) => jobs.has(job),
    orderStatus: ({ orders }, id: string) => orders.get(id)?.status,
    receiptsSent: ({ receiptsSent }) => receiptsSent,
    leftovers: ({ jobs, sessions }) => jobs.size + sessions.size,
  },
  sessionEnded: ({ sessions }, session) => void sessions.delete(session),
});
