/** A job queue that assigns each job to one worker at a time, until it is acknowledged. */
import { ApplicationError, defineMachine, timer, type TimerId } from '@rsl/node';

export interface Job {
  readonly id: number;
  readonly payload: string;
  /** Counts the claims. Only the latest attempt may acknowledge the job. */
  attempt: number;
}

export const jobQueue = defineMachine({
  module: import.meta.url,
  state: () => ({
    lastId: 0,
    waiting: [] as Job[],
    claims: new Map<number, { job: Job; expiry: TimerId }>(),
  }),
  timers: { expire: timer<number>() },
  roles: { expire: 'internal' },
  commands: {
    put(state, payload: string) {
      state.lastId += 1;
      state.waiting.push({ id: state.lastId, payload, attempt: 0 });
    },
    /** Returns the job that has waited longest, if there is one. */
    claim({ claims, waiting }, durationMs: number, { timers }) {
      const job = waiting.shift();
      if (job === undefined) return undefined;
      job.attempt += 1;
      claims.set(job.id, { job, expiry: timers.after(durationMs).expire(job.id) });
      return job;
    },
    acknowledge({ claims }, { attempt, id }: { id: number; attempt: number }, { timers }) {
      const claim = claims.get(id);
      if (claim?.job.attempt !== attempt)
        throw new ApplicationError('claim-expired', `attempt ${attempt} at job ${id} expired`);
      timers.cancel(claim.expiry);
      claims.delete(id);
    },
    /** Runs in the same slot on every replica, because timers follow the replicated time. */
    expire({ claims, waiting }, id: number) {
      const claim = claims.get(id);
      if (claim !== undefined) waiting.push(claim.job);
      claims.delete(id);
    },
  },
  queries: {
    waitingCount: ({ waiting }) => waiting.length,
  },
});
