/**
 * A *quota* is a part of an effect's concurrency that some jobs (attempts at effects) may not
 * exceed together, such as the jobs of one key. A job that finds a quota used up waits here.
 */
import { PriorityQueue } from '@rsl/scheduling';
import { type Job, startsBefore } from './job.ts';

interface Quota {
  used: number;
  readonly waiting: PriorityQueue<Job>;
}

export interface QuotaRules {
  namesOf(job: Job): readonly string[];
  maxOf(name: string): number;
}

/** `take` passes over at most this many jobs, because finding a key decodes the payload. */
const passedJobsMax = 2_000;

export class Quotas {
  readonly #rules: QuotaRules;
  readonly #requeue: (job: Job) => void;
  /** Only the quotas that jobs use or wait for. */
  readonly #quotas = new Map<string, Quota>();

  /** `requeue` receives a waiting job once its quota has room. */
  constructor(rules: QuotaRules, requeue: (job: Job) => void) {
    this.#rules = rules;
    this.#requeue = requeue;
  }

  /** Returns the first job from `next` whose quotas all have room, and uses `amount` of each. */
  take(next: () => Job | undefined, amount: number): Job | undefined {
    for (let passed = 0; passed < passedJobsMax; passed += 1) {
      const job = next();
      if (job === undefined) break;
      const names = (job.quotas ??= this.#rules.namesOf(job));
      const exhausted = names.find((name) => !this.#hasRoom(name));
      if (exhausted === undefined) for (const name of names) this.#quotaOf(name).used += amount;
      else this.#quotaOf(exhausted).waiting.add(job);
      // The job may have been woken for room that it has not used up. Pass that room on.
      for (const name of names) this.#wake(name);
      if (exhausted === undefined) return job;
    }
    return undefined;
  }

  release({ quotas }: Job, amount: number): void {
    if (quotas === undefined) return;
    for (const name of quotas) {
      this.#quotaOf(name).used -= amount;
      this.#wake(name);
    }
  }

  #wake(name: string): void {
    const quota = this.#quotas.get(name);
    if (quota === undefined || !this.#hasRoom(name)) return;
    const job = quota.waiting.take();
    if (job !== undefined) this.#requeue(job);
    else if (quota.used === 0) this.#quotas.delete(name);
  }

  #hasRoom(name: string): boolean {
    return (this.#quotas.get(name)?.used ?? 0) < this.#rules.maxOf(name);
  }

  #quotaOf(name: string): Quota {
    let quota = this.#quotas.get(name);
    if (quota === undefined)
      this.#quotas.set(name, (quota = { used: 0, waiting: new PriorityQueue(startsBefore) }));
    return quota;
  }
}
