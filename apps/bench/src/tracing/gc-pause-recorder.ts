/** Records the garbage collection pauses of this thread between `start` and `stop`. */
import { PerformanceObserver } from 'node:perf_hooks';
import { clockOffsetMs, type Interval } from './clock.ts';

export class GcPauseRecorder {
  #pauses: Interval[] = [];
  readonly #observer = new PerformanceObserver((list) => this.#record(list.getEntries()));

  start(): void {
    this.#pauses = [];
    this.#observer.observe({ entryTypes: ['gc'] });
  }

  stop(): readonly Interval[] {
    this.#record(this.#observer.takeRecords());
    this.#observer.disconnect();
    return this.#pauses;
  }

  #record(entries: readonly { readonly startTime: number; readonly duration: number }[]): void {
    for (const { duration, startTime } of entries) {
      this.#pauses.push([clockOffsetMs + startTime, clockOffsetMs + startTime + duration]);
    }
  }
}
