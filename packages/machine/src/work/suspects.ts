/**
 * Finds the effect that kills the process of each leader that runs it. The log records when an
 * attempt starts and ends, so a new leader sees which attempts earlier leaders never ended.
 *
 * Every failover interrupts some attempts, so one means nothing. After two in a row, an effect is a
 * *suspect*. Suspects run in *trials*, beside which no other effect runs, and any attempt that ends
 * clears its effect. A suspect is guilty once two leaders have died in trials of it alone.
 */
import type { Job } from './job.ts';
import { concurrencyPerKeyOf } from './job-queue.ts';
import type { Effect } from '../definition/effect.ts';
import type { WorkItem } from './work-item.ts';

/** Equally suspicious effects share this many trials, so that thousands need not run one by one. */
const trialsMax = 16;
/** Other effects get this many times as long as a trial has held them up, before the next one. */
const pauseFactor = 4;

const deathsOf = ({ status }: WorkItem): number => status.started - status.ended;
export const isInterrupted = (effect: WorkItem): boolean => deathsOf(effect) >= 1;
export const isSuspect = (effect: WorkItem): boolean => deathsOf(effect) >= 2;
export const isGuilty = ({ status }: WorkItem): boolean => status.soloAttempts >= 2;
/** True if `attempt` is the last that the log knows to have started, and has not ended. */
export const isAttemptOpen = ({ status }: WorkItem, attempt: number): boolean =>
  status.started === attempt && status.ended < attempt;

export class Trials {
  readonly #trials: Job[][] = [];
  /** Set from when a trial begins to hold up other effects until it has ended. */
  #heldUpSinceMs: number | undefined;
  #nextAtMs = -Infinity;

  get isEmpty(): boolean {
    return this.#trials.length === 0;
  }

  /** Divides suspects into trials. The most suspicious ones go first. */
  add(suspects: readonly Job[], effectOf: (name: string) => Effect): void {
    const groups = new Map<string, Job[]>();
    for (const job of suspects.toSorted((a, b) => deathsOf(b.effect) - deathsOf(a.effect))) {
      const key = `${deathsOf(job.effect)} ${job.effect.name}`;
      if (groups.get(key)?.push(job) === undefined) groups.set(key, [job]);
    }
    for (const jobs of groups.values()) {
      const sizeMax = concurrencyPerKeyOf(effectOf((jobs[0] as Job).effect.name));
      const size = Math.min(sizeMax, Math.ceil(jobs.length / trialsMax));
      for (let i = 0; i < jobs.length; i += size) this.#trials.push(jobs.slice(i, i + size));
    }
  }

  /** Call while no trial runs. Returns true if other effects must not start, so that one can. */
  tryReserve(nowMs: number): boolean {
    if (this.isEmpty || nowMs < this.#nextAtMs) return false;
    this.#heldUpSinceMs ??= nowMs;
    return true;
  }

  /** Call while no effect runs. */
  take(nowMs: number): Job[] {
    if (!this.isEmpty) this.#heldUpSinceMs ??= nowMs;
    return this.#trials.shift() ?? [];
  }

  onEnded(nowMs: number): void {
    this.#nextAtMs = nowMs + pauseFactor * (nowMs - (this.#heldUpSinceMs ?? nowMs));
    this.#heldUpSinceMs = undefined;
  }
}
