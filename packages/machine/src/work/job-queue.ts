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
const noQuotas: readonly string[] = [];
/** `take` passes over at most this many jobs, because finding a key decodes the payload. */
const passedJobsMax = 2_000;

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
  readonly #jobs = new PriorityQueue(startsBefore);
  /** Only the quotas with running or waiting jobs. */
  readonly #quotas = new Map<string, Quota>();

  constructor(effect: Effect, onKeyFailed: (effect: WorkItem, exception: unknown) => void) {
    this.#effect = effect;
    this.#onKeyFailed = onKeyFailed;
  }

  /** When `take` may return a job, unless one ends before. */
  get dueAtMs(): number {
    return this.#jobs.first?.dueAtMs ?? Infinity;
  }

  add(job: Job): void {
    this.#jobs.add(job);
  }

  /** Removes up to `count` jobs that may start. Call `release` when each has ended. */
  take(count: number, nowMs: number): Job[] {
    const taken: Job[] = [];
    for (let passed = 0; taken.length < count && passed < passedJobsMax; ) {
      if (this.dueAtMs > nowMs) break;
      const job = this.#jobs.take() as Job;
      const names = (job.quotas ??= this.#quotasOf(job));
      const exhausted = names.find((name) => !this.#hasRoom(name));
      if (exhausted === undefined) {
        for (const name of names) this.#quotaOf(name).running += 1;
        taken.push(job);
        continue;
      }
      passed += 1;
      this.#quotaOf(exhausted).waiting.add(job);
      // The job may have been woken to use the room in its other quota.
      for (const name of names) this.#wake(name);
    }
    return taken;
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
    if (job !== undefined) this.#jobs.add(job);
    else if (quota.running === 0) this.#quotas.delete(name);
  }

  #hasRoom(name: string): boolean {
    const effect = this.#effect;
    const max =
      name === hungQuota ? Math.ceil(effect.concurrencyMax / 2) : concurrencyPerKeyOf(effect);
    return (this.#quotas.get(name)?.running ?? 0) < max;
  }

  #quotaOf(name: string): Quota {
    let quota = this.#quotas.get(name);
    if (quota === undefined)
      this.#quotas.set(name, (quota = { running: 0, waiting: new PriorityQueue(startsBefore) }));
    return quota;
  }

  #quotasOf({ effect, hasHung }: Job): readonly string[] {
    const hung = hasHung ? [hungQuota] : noQuotas;
    const { key } = this.#effect;
    try {
      if (key === undefined) return hung;
      return [String(indexKeyOf(`key ${key(payloadOf(effect))}`)), ...hung];
    } catch (exception) {
      this.#onKeyFailed(effect, exception);
      return ['no key', ...hung];
    }
  }
}
