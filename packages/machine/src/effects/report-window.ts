/**
 * Limits the jobs (attempts at effects) whose starts the leader reports to the log ahead of their
 * turn, so that they need not wait for a round trip once there is room to run them.
 *
 * The window has the size of the effect's `concurrencyMax`, and the same quotas, such as that of
 * each key. But while attempts finish quickly, a job holds only a small *share* of one place. It
 * keeps that share until it ends, so the jobs of a key that begins to hang stay within their quota.
 */
import { PriorityQueue } from '@rsl/scheduling';
import { type Job, startsBefore } from './job.ts';
import { type QuotaRules, Quotas } from './quotas.ts';

/** The window holds about as many jobs as can run in this time. */
export const windowMs = 200;
/** A crash leaves the jobs in the window interrupted. A higher `concurrencyMax` overrides this. */
const windowJobsMax = 1_024;

export class ReportWindow {
  readonly #concurrencyMax: number;
  readonly #queue = new PriorityQueue(startsBefore);
  readonly #quotas: Quotas;
  #used = 0;

  constructor(concurrencyMax: number, rules: QuotaRules) {
    this.#concurrencyMax = concurrencyMax;
    this.#quotas = new Quotas(rules, (job) => this.add(job));
  }

  /** False if no job waits to enter the window, except for those that wait for a quota. */
  get hasQueued(): boolean {
    return this.#queue.size > 0;
  }

  add(job: Job): void {
    this.#queue.add(job);
  }

  /** Lets a due job enter the window, if there is room. Call `release` when it has ended. */
  take(nowMs: number, meanDurationMs: number): Job | undefined {
    const queue = this.#queue;
    if (queue.size === 0 || this.#used >= this.#concurrencyMax) return undefined;
    const wanted = Math.max(meanDurationMs / windowMs, this.#concurrencyMax / windowJobsMax);
    // Round up to a power of two, so that sums of shares are exact.
    let share = 1;
    while (share / 2 >= wanted) share /= 2;
    const next = () => ((queue.first?.dueAtMs ?? Infinity) <= nowMs ? queue.take() : undefined);
    const job = this.#quotas.take(next, share);
    if (job !== undefined) this.#used += job.windowShare = share;
    return job;
  }

  release(job: Job): void {
    this.#used -= job.windowShare;
    this.#quotas.release(job, job.windowShare);
  }
}
