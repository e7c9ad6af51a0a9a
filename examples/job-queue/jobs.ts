/** A job queue that assigns each job to one worker at a time, until it is acknowledged. */
import { ApplicationError, defineMachine } from '@rsl/node';

export interface Job {
  readonly id: number;
  readonly payload: string;
  /** Counts the claims. Only the latest attempt may acknowledge the job. */
  attempt: number;
}

export const jobQueue = defineMachine({
  state: () => ({
    lastId: 0,
    waiting: [] as Job[],
    claims: new Map<number, { job: Job; untilMs: number }>(),
  }),
  commands: {
    put(state, payload: string) {
      state.lastId += 1;
      state.waiting.push({ id: state.lastId, payload, attempt: 0 });
    },
    /** Returns the job that has waited longest, if there is one. */
    claim({ claims, waiting }, durationMs: number, { timeMs }) {
      const job = waiting.shift();
      if (job === undefined) return undefined;
      job.attempt += 1;
      claims.set(job.id, { job, untilMs: timeMs + durationMs });
      return job;
    },
    acknowledge({ claims }, { attempt, id }: { id: number; attempt: number }) {
      if (claims.get(id)?.job.attempt !== attempt)
        throw new ApplicationError('claim-expired', `attempt ${attempt} at job ${id} expired`);
      claims.delete(id);
    },
  },
  queries: {
    waitingCount: ({ waiting }) => waiting.length,
  },

  // `timeMs` is replicated time, so every replica expires the same claims in the same slot.
  beginSlot({ claims, waiting }, { timeMs }) {
    for (const [id, { job, untilMs }] of claims) {
      if (untilMs > timeMs) continue;
      claims.delete(id);
      waiting.push(job);
    }
  },
  // Replicated time advances only with slots, so request one when the next claim expires.
  wakeAtMs({ claims }) {
    if (claims.size === 0) return undefined;
    return [...claims.values()].reduce((min, { untilMs }) => Math.min(min, untilMs), Infinity);
  },
  // If an operator sets replicated time back, each claim keeps its remaining time.
  timeReset({ claims }, previousTimeMs, { timeMs }) {
    for (const claim of claims.values()) claim.untilMs += timeMs - previousTimeMs;
  },
});
