/**
 * Chooses which effects of one kind the leader tries next, so that those which hang cannot hold up
 * the others. Untried effects go before retries, and some jobs have a *quota*: a share of the
 * concurrency that they may not exceed together. Nothing here is replicated.
 */
import { indexKeyOf } from '@rsl/bytes';
import type { Effect } from './effect.ts';
import { type Positioned, PriorityQueue } from './priority-queue.ts';
import { payloadOf, type WorkItem } from './work-item.ts';

/** The next attempt at an effect. */
export interface Job extends Positioned {
  readonly effect: WorkItem;
  /** Counts from 1. */
  readonly attempt: number;
  /** True if the effect was recorded under an earlier leader, which may have tried it. */
  readonly isInherited: boolean;
  /** The local time from which the attempt may start. */
  readonly dueAtMs: number;
  /** True if the previous attempt timed out. */
  readonly hasHung: boolean;
  /** The names of the job's quotas, once they are known. */
  quotas: readonly string[] | undefined;
}

interface Quota {
  running: number;
  /** The jobs that came first in the queue while the quota was used up. */
  readonly waiting: PriorityQueue<Job>;
}

/** The quota of the jobs that have hung. Those of keys have a prefix. */
const hungQuota = 'hung';
/** Inherited jobs go first and idle during their reports, so they leave half of a key's quota. */
const inheritedPrefix = 'inherited ';
const noQuotas: readonly string[] = [];
/** `take` passes over at most this many jobs, because finding a key decodes the payload. */
const passedJobsMax = 2_000;

/** True if the start of the attempt must be in the log before the attempt runs. */
export const needsReport = (job: Job): boolean => job.attempt > 1 || job.isInherited;

function startsBefore(a: Job, b: Job): boolean {
  const order =
    Math.min(a.attempt, 2) - Math.min(b.attempt, 2) ||
    a.dueAtMs - b.dueAtMs ||
    a.attempt - b.attempt ||
    a.effect.id - b.effect.id;
  return order < 0;
}

export const concurrencyPerKeyOf = ({ concurrencyMax, key }: Effect): number =>
  key === undefined ? concurrencyMax : Math.ceil(concurrencyMax / 4);

export class JobQueue {
  readonly #effect: Effect;
  readonly #onKeyFailed: (effect: WorkItem, exception: unknown) => void;
  /** The first attempts at this leader's own effects, and the jobs that need a report. */
  readonly #own = new PriorityQueue(startsBefore);
  readonly #reported = new PriorityQueue(startsBefore);
  /** The size of `#own`, plus such jobs that wait for a quota. */
  #ownCount = 0;
  /** Only the quotas with running or waiting jobs. */
  readonly #quotas = new Map<string, Quota>();
  /** The jobs that have been taken, and wait for the report of their start. */
  readonly starting = new Set<Job>();

  constructor(effect: Effect, onKeyFailed: (effect: WorkItem, exception: unknown) => void) {
    this.#effect = effect;
    this.#onKeyFailed = onKeyFailed;
  }

  /** Leaves out the jobs that wait for a quota. */
  get isEmpty(): boolean {
    return this.#own.size + this.#reported.size === 0;
  }

  get needsLease(): boolean {
    return this.#ownCount > 0;
  }

  add(job: Job): void {
    if (!needsReport(job)) this.#ownCount += 1;
    this.#insert(job);
  }

  #insert(job: Job): void {
    (needsReport(job) ? this.#reported : this.#own).add(job);
  }

  /**
   * A job is idle for a round trip while its start is reported. Such jobs leave half of the
   * concurrency to the others, or an inherited backlog would slow down all new effects.
   */
  #takeNext(nowMs: number, hasLease: boolean): Job | undefined {
    const own = this.#own.first;
    const reported = this.#reported.first;
    if (reported !== undefined && reported.dueAtMs <= nowMs) {
      const hasRoom = this.starting.size < this.#effect.concurrencyMax / 2;
      if (own === undefined || (hasRoom && startsBefore(reported, own)))
        return this.#reported.take();
    }
    return hasLease ? this.#own.take() : undefined;
  }

  /** Removes a job that may start, if there is one. Call `release` when it has ended. */
  take(nowMs: number, hasLease: boolean): Job | undefined {
    for (let passed = 0; passed < passedJobsMax; passed += 1) {
      const job = this.#takeNext(nowMs, hasLease);
      if (job === undefined) break;
      const names = (job.quotas ??= this.#quotasOf(job));
      const exhausted = names.find((name) => !this.#hasRoom(name));
      if (exhausted === undefined) {
        for (const name of names) this.#quotaOf(name).running += 1;
        if (!needsReport(job)) this.#ownCount -= 1;
        return job;
      }
      this.#quotaOf(exhausted).waiting.add(job);
      // The job may have been woken to use the room in its other quota.
      for (const name of names) this.#wake(name);
    }
    return undefined;
  }

  release({ quotas = noQuotas }: Job): void {
    for (const name of quotas) {
      this.#quotaOf(name).running -= 1;
      this.#wake(name);
    }
  }

  #wake(name: string): void {
    const quota = this.#quotas.get(name);
    if (quota === undefined || !this.#hasRoom(name)) return;
    const job = quota.waiting.take();
    if (job !== undefined) this.#insert(job);
    else if (quota.running === 0) this.#quotas.delete(name);
  }

  #hasRoom(name: string): boolean {
    const effect = this.#effect;
    const max =
      name === hungQuota ? Math.ceil(effect.concurrencyMax / 2) : concurrencyPerKeyOf(effect);
    const isShared = this.#ownCount > 0 && name.startsWith(inheritedPrefix);
    return (this.#quotas.get(name)?.running ?? 0) < (isShared ? max / 2 : max);
  }

  #quotaOf(name: string): Quota {
    let quota = this.#quotas.get(name);
    if (quota === undefined)
      this.#quotas.set(name, (quota = { running: 0, waiting: new PriorityQueue(startsBefore) }));
    return quota;
  }

  #quotasOf({ attempt, effect, hasHung, isInherited }: Job): readonly string[] {
    const hung = hasHung ? [hungQuota] : noQuotas;
    const { key } = this.#effect;
    try {
      if (key === undefined) return hung;
      const name = String(indexKeyOf(`key ${key(payloadOf(effect))}`));
      return isInherited && attempt === 1 ? [inheritedPrefix + name, name] : [name, ...hung];
    } catch (exception) {
      this.#onKeyFailed(effect, exception);
      return ['no key', ...hung];
    }
  }
}
