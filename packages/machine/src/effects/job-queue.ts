/**
 * Chooses which effects of one kind the leader tries next, so that those which hang cannot hold up
 * the others. Untried effects go before retries, and some jobs have a *quota*: a share of the
 * concurrency that they may not exceed together. Nothing here is replicated.
 *
 * A job (the next attempt at an effect) takes one of three routes:
 * - The first attempt at an effect that was recorded under this leader is ready to start at once.
 * - A job that follows an interrupted attempt occupies its part of the concurrency while its start
 *   is reported to the log. A second crash therefore casts suspicion on few effects.
 * - Any other job passes through a `ReportWindow`, and is ready once its start has been reported.
 */
import { indexKeyOf } from '@rsl/bytes';
import { PriorityQueue } from '@rsl/scheduling';
import type { Effect } from '../definition/effect.ts';
import { isRetry, type Job, needsReport, startsBefore } from './job.ts';
import { type QuotaRules, Quotas } from './quotas.ts';
import { ReportWindow, windowMs } from './report-window.ts';
import { payloadOf, type WorkItem } from '../work/work-item.ts';

/** The quota of the jobs that have hung. Those of keys have a prefix. */
const hungQuota = 'hung';
/** Inherited jobs go first, so they leave new ones half of the concurrency or of a key's part. */
const inheritedPrefix = 'inherited ';
const inheritedQuotas: readonly string[] = [inheritedPrefix];
const noQuotas: readonly string[] = [];

export const concurrencyPerKeyOf = ({ concurrencyMax, key }: Effect): number =>
  key === undefined ? concurrencyMax : Math.ceil(concurrencyMax / 4);

export class JobQueue {
  readonly #effect: Effect;
  readonly #onKeyFailed: (effect: WorkItem, exception: unknown) => void;
  /** The jobs that need only the leader's lease to start. */
  readonly #ready = new PriorityQueue(startsBefore);
  readonly #interrupted = new PriorityQueue(startsBefore);
  /** Retries may wait for long behind untried effects, so they must not fill the same window. */
  readonly #untriedWindow: ReportWindow;
  readonly #retryWindow: ReportWindow;
  readonly #quotas: Quotas;
  /** The number of jobs that need no report, and have not been taken. */
  #ownCount = 0;
  /** The number of untried jobs that `takeAhead` has returned, and that wait for their report. */
  #untriedReportingCount = 0;
  /** A moving average over the attempts. They count as slow until some have finished. */
  #meanDurationMs = windowMs;
  /** The jobs that have been taken, and wait for the report of their start. */
  readonly starting = new Set<Job>();
  /** The jobs that `takeAhead` has returned, and `take` has not. */
  readonly ahead = new Set<Job>();

  constructor(effect: Effect, onKeyFailed: (effect: WorkItem, exception: unknown) => void) {
    this.#effect = effect;
    this.#onKeyFailed = onKeyFailed;
    const namesOf = (job: Job): readonly string[] => this.#quotasOf(job);
    const rules: QuotaRules = { namesOf, maxOf: (name) => this.#maxOf(name) };
    this.#untriedWindow = new ReportWindow(effect.concurrencyMax, rules);
    this.#retryWindow = new ReportWindow(effect.concurrencyMax, rules);
    this.#quotas = new Quotas({ namesOf, maxOf: (name) => this.#runningMaxOf(name) }, (job) =>
      this.#insert(job),
    );
  }

  /** Leaves out the jobs that wait for a quota or a report. */
  get isEmpty(): boolean {
    if (this.#untriedWindow.hasQueued || this.#retryWindow.hasQueued) return false;
    return this.#ready.size + this.#interrupted.size === 0;
  }

  get needsLease(): boolean {
    return this.#ownCount + this.ahead.size > 0;
  }

  add(job: Job): void {
    if (!needsReport(job)) this.#ownCount += 1;
    if (needsReport(job) && !job.isInterrupted) this.#windowOf(job).add(job);
    else this.#insert(job);
  }

  #insert(job: Job): void {
    (job.isInterrupted ? this.#interrupted : this.#ready).add(job);
  }

  #windowOf(job: Job): ReportWindow {
    return isRetry(job) ? this.#retryWindow : this.#untriedWindow;
  }

  /** Removes a job whose start may be reported ahead. Call `onReported` once it has been. */
  takeAhead(nowMs: number): Job | undefined {
    const job =
      this.#untriedWindow.take(nowMs, this.#meanDurationMs) ??
      this.#retryWindow.take(nowMs, this.#meanDurationMs);
    if (job === undefined) return undefined;
    this.ahead.add(job);
    if (!isRetry(job)) this.#untriedReportingCount += 1;
    return job;
  }

  onReported(job: Job): void {
    if (!isRetry(job)) this.#untriedReportingCount -= 1;
    this.#ready.add(job);
  }

  /**
   * An interrupted job is idle for a round trip while its start is reported. Such jobs leave half
   * of the concurrency to the others, or they would slow down all new effects.
   */
  #takeNext(nowMs: number, hasLease: boolean): Job | undefined {
    const ready = this.#ready.first;
    const interrupted = this.#interrupted.first;
    const isDue = interrupted !== undefined && interrupted.dueAtMs <= nowMs;
    if (isDue && this.#untriedReportingCount === 0) {
      const hasRoom = this.starting.size < this.#effect.concurrencyMax / 2;
      if (ready === undefined || (hasRoom && startsBefore(interrupted, ready)))
        return this.#interrupted.take();
    }
    return hasLease ? this.#ready.take() : undefined;
  }

  /**
   * Removes a job that may start, if there is one. The start of an interrupted job has yet to be
   * reported. Call `release` when the job has ended.
   */
  take(nowMs: number, hasLease: boolean): Job | undefined {
    const job = this.#quotas.take(() => this.#takeNext(nowMs, hasLease), 1);
    if (job === undefined) return undefined;
    if (needsReport(job)) this.ahead.delete(job);
    else this.#ownCount -= 1;
    return job;
  }

  release(job: Job): void {
    this.#quotas.release(job, 1);
    if (job.windowShare > 0) this.#windowOf(job).release(job);
  }

  /** Caps the duration, so that the average soon recovers from an attempt that has hung. */
  recordDuration(durationMs: number): void {
    this.#meanDurationMs += (Math.min(durationMs, 2 * windowMs) - this.#meanDurationMs) / 4;
  }

  #maxOf(name: string): number {
    const effect = this.#effect;
    return name === hungQuota ? Math.ceil(effect.concurrencyMax / 2) : concurrencyPerKeyOf(effect);
  }

  #runningMaxOf(name: string): number {
    const isShared = this.#ownCount > 0 && name.startsWith(inheritedPrefix);
    return this.#maxOf(name) / (isShared ? 2 : 1);
  }

  #quotasOf(job: Job): readonly string[] {
    const hung = job.hasHung ? [hungQuota] : noQuotas;
    const goesFirst = job.isInherited && !isRetry(job);
    const { key } = this.#effect;
    try {
      if (key === undefined) return goesFirst ? inheritedQuotas : hung;
      const name = String(indexKeyOf(`key ${key(payloadOf(job.effect))}`));
      return goesFirst ? [inheritedPrefix + name, name] : [name, ...hung];
    } catch (exception) {
      this.#onKeyFailed(job.effect, exception);
      return ['no key', ...hung];
    }
  }
}
