/**
 * Schedules a *sync marker* (a write without records) when the log is idle. A write starts only
 * after the previous one is synced, so a marker proves that the preceding write completed. If
 * recovery finds invalid data before a marker, the cause is therefore corruption, not a write torn
 * by a crash. The marker also records how far the log has been truncated.
 */
import type { Clock } from '@rsl/core';

export class SyncMarkerScheduler {
  /** True if the last write has no marker after it, or the latest truncation is not on disk. */
  isNeeded: boolean;
  readonly #clock: Clock;
  readonly #delayMs: number;
  readonly #writeMarker: () => void;
  #stopTimer: (() => void) | undefined;
  /** When the next marker is due, or undefined if none is scheduled. */
  #dueAtMs: number | undefined;

  constructor(clock: Clock, delayMs: number, isNeeded: boolean, writeMarker: () => void) {
    this.#clock = clock;
    this.#delayMs = delayMs;
    this.isNeeded = isNeeded;
    this.#writeMarker = writeMarker;
  }

  schedule(): void {
    if (!this.isNeeded || this.#dueAtMs !== undefined) return;
    this.#dueAtMs = this.#clock.nowMs() + this.#delayMs;
    if (this.#stopTimer === undefined) this.#startTimer(this.#delayMs);
  }

  /**
   * Cancels the scheduled marker. The timer keeps running, because starting a new timer after every
   * write would be costly.
   */
  onWriteStarted(): void {
    this.#dueAtMs = undefined;
  }

  cancel(): void {
    this.#stopTimer?.();
    this.#stopTimer = this.#dueAtMs = undefined;
  }

  #startTimer(delayMs: number): void {
    const originalDueAtMs = this.#dueAtMs as number;
    this.#stopTimer = this.#clock.everyMs(delayMs, () => {
      const dueAtMs = this.#dueAtMs;
      this.cancel();
      if (dueAtMs === undefined) return;
      // If the timer fired early, treat it as on time.
      const firedAtMs = Math.max(originalDueAtMs, this.#clock.nowMs());
      // A write may have postponed the marker since this timer started.
      const remainingMs = dueAtMs - firedAtMs;
      if (remainingMs <= 0) return this.#writeMarker();
      this.#dueAtMs = dueAtMs;
      this.#startTimer(Math.ceil(remainingMs));
    });
  }
}
