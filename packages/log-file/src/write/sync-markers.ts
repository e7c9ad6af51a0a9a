/**
 * Schedules a sync marker (an append without records) when the log is idle. An append starts only
 * after the previous one is synced, so if a marker follows an invalid write, recovery knows that
 * the write is corrupt rather than torn by a crash. The marker also records the latest truncation.
 */
import type { Clock } from '@rsl/core';

export class SyncMarkerScheduler {
  /** True if the last write has no marker after it, or the latest truncation is not on disk. */
  isNeeded: boolean;
  readonly #clock: Clock;
  readonly #delayMs: number;
  readonly #writeMarker: () => void;
  #stopTimer: (() => void) | undefined;

  constructor(clock: Clock, delayMs: number, isNeeded: boolean, writeMarker: () => void) {
    this.#clock = clock;
    this.#delayMs = delayMs;
    this.isNeeded = isNeeded;
    this.#writeMarker = writeMarker;
  }

  schedule(): void {
    if (!this.isNeeded || this.#stopTimer !== undefined) return;
    const stop = this.#clock.everyMs(this.#delayMs, () => {
      stop();
      this.#stopTimer = undefined;
      this.#writeMarker();
    });
    this.#stopTimer = stop;
  }

  cancel(): void {
    this.#stopTimer?.();
    this.#stopTimer = undefined;
  }
}
