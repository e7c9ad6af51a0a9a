/**
 * Schedules a sync marker, an append without records, when the log is idle. The marker proves that
 * the previous write was synced, so that corruption there is not mistaken for a torn write. Its
 * header also records the latest truncation.
 */
import type { Clock } from '@rsl/core';

export class SyncMarkers {
  /** True if the last write is unconfirmed or a truncation is unrecorded. */
  isNeeded: boolean;
  readonly #clock: Clock;
  readonly #delayMs: number;
  readonly #write: () => void;
  #stopTimer: (() => void) | undefined;

  constructor(clock: Clock, delayMs: number, isNeeded: boolean, write: () => void) {
    this.#clock = clock;
    this.#delayMs = delayMs;
    this.isNeeded = isNeeded;
    this.#write = write;
  }

  schedule(): void {
    if (!this.isNeeded || this.#stopTimer !== undefined) return;
    const stop = this.#clock.everyMs(this.#delayMs, () => {
      stop();
      this.#stopTimer = undefined;
      this.#write();
    });
    this.#stopTimer = stop;
  }

  cancel(): void {
    this.#stopTimer?.();
    this.#stopTimer = undefined;
  }
}
