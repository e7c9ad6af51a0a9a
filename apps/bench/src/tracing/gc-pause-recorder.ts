import { PerformanceObserver } from 'node:perf_hooks';
import { clockOffsetMs, type Interval } from './clock.ts';

/** When V8 holds this thread to collect garbage, from `begin` to `end`. */
export class GcPauseRecorder {
  #seen: Interval[] = [];
  readonly #observer = new PerformanceObserver((list) => this.#note(list.getEntries()));

  start(): void {
    this.#seen = [];
    this.#observer.observe({ entryTypes: ['gc'] });
  }

  stop(): readonly Interval[] {
    this.#note(this.#observer.takeRecords());
    this.#observer.disconnect();
    return this.#seen;
  }

  #note(entries: readonly { readonly startTime: number; readonly duration: number }[]): void {
    for (const { duration, startTime } of entries) {
      this.#seen.push([clockOffsetMs + startTime, clockOffsetMs + startTime + duration]);
    }
  }
}
