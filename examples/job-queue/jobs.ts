/** The state machine of a job queue in which claims expire. */
import { ApplicationError, typed } from '@rsl/core';

export type Command =
  | { readonly kind: 'put'; readonly payload: string }
  | { readonly kind: 'claim'; readonly durationMs: number }
  | { readonly kind: 'acknowledge'; readonly id: number; readonly attempt: number };

/** `claim` returns a job, or undefined if none is available. The others return the job's ID. */
export type Result = Job | number | undefined;

export interface Job {
  readonly id: number;
  readonly payload: string;
  /** Counts the claims. Only the latest attempt may acknowledge the job. */
  attempt: number;
  /** The replicated time at which the claim expires, or undefined if the job is unclaimed. */
  claimedUntilMs: number | undefined;
}

const isUnclaimed = (job: Job): boolean => job.claimedUntilMs === undefined;

function expireClaims(jobs: readonly Job[], timeMs: number): void {
  for (const job of jobs) {
    if (job.claimedUntilMs !== undefined && job.claimedUntilMs <= timeMs) {
      job.claimedUntilMs = undefined;
    }
  }
}

function shiftClaims(jobs: readonly Job[], byMs: number): void {
  for (const job of jobs) if (job.claimedUntilMs !== undefined) job.claimedUntilMs += byMs;
}

/** Hands out the oldest unclaimed job, to one worker at a time, until it is acknowledged. */
export function createJobQueue() {
  let jobs: Job[] = [];
  let lastId = 0;

  const machine = typed<Command, Result, { jobs: Job[]; lastId: number }>({
    // Use replicated time instead of a local clock, so that every replica expires the same claims.
    beginSlot: ({ timeMs }) => expireClaims(jobs, timeMs),

    execute(command, { timeMs }) {
      switch (command.kind) {
        case 'put': {
          const { payload } = command;
          lastId += 1;
          jobs.push({ id: lastId, payload, attempt: 0, claimedUntilMs: undefined });
          return lastId;
        }
        case 'claim': {
          const job = jobs.find(isUnclaimed);
          if (job === undefined) return undefined;
          job.attempt += 1;
          job.claimedUntilMs = timeMs + command.durationMs;
          return job;
        }
        case 'acknowledge': {
          const { attempt, id } = command;
          const job = jobs.find((candidate) => candidate.id === id);
          if (job?.attempt !== attempt || isUnclaimed(job)) {
            throw new ApplicationError('claim-expired', `attempt ${attempt} at job ${id} expired`);
          }
          jobs = jobs.filter((other) => other !== job);
          return id;
        }
      }
    },

    // Replicated time advances only with slots, so request one when the next claim expires.
    wakeAtMs() {
      const expiries = jobs.flatMap(({ claimedUntilMs }) => claimedUntilMs ?? []);
      return expiries.length === 0 ? undefined : Math.min(...expiries);
    },

    // If an operator sets replicated time back, each claim keeps its remaining time.
    timeReset: (previousTimeMs, { timeMs }) => shiftClaims(jobs, timeMs - previousTimeMs),
    snapshot: () => ({ jobs, lastId }),
    restore: (saved) => {
      ({ jobs, lastId } = saved);
    },
  });

  // A local read needs no command, but may be stale.
  return { ...machine, hasUnclaimedJob: () => jobs.some(isUnclaimed) };
}
