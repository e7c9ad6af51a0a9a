/**
 * Divides suspects (effects during whose last two attempts a leader has died) into *trials*, beside
 * which no other effect runs, and says when the next trial may hold up the other effects.
 */
import type { Effect } from '../definition/effect.ts';
import { deathsOf } from '../work/suspects.ts';
import type { Job } from './job.ts';
import { concurrencyPerKeyOf } from './job-queue.ts';

/** Equally suspicious effects share this many trials, so that thousands need not run one by one. */
const trialsMax = 16;
/** Other effects get this many times as long as a trial has held them up, before the next one. */
const pauseFactor = 4;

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
