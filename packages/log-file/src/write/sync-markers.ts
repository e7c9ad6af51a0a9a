/**
 * Schedules a sync marker (an append without records) when the log is idle. The marker proves that
 * the previous write was synced, so that recovery does not mistake corruption in that write for a
 * torn write. The marker's header also records the latest truncation.
 */
import type { Clock } from '@rsl/core';

export class SyncMarkerScheduler {
  /** True until the log records both the latest truncation and that the last write was synced. */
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
