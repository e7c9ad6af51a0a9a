/**
 * A clock for timeouts that advances by at most four periods per tick. While the local event loop
 * is stalled, messages from peers go unread. The cap keeps such a stall from making healthy peers
 * time out.
 */
import type { Clock } from '@rsl/core';
import { RunningClock } from '@rsl/scheduling';

/** The period of the timer that checks the timeouts between replicas. */
export const tickMs = 25;

export class PauseTolerantClock {
  /** How often `tick` must be called. */
  readonly tickMs: number;
  readonly #clock: Clock;
  readonly #runningClock: RunningClock;
  #lastTickMs: number;
  #lastGapMs = 0;
  #ticks = 0;
  /** The time to use for timeouts. It changes only in `tick`. */
  nowMs = 0;

  constructor(clock: Clock, periodMs = tickMs) {
    this.tickMs = periodMs;
    this.#clock = clock;
    this.#lastTickMs = clock.nowMs();
    this.#runningClock = new RunningClock(4 * periodMs, this.#lastTickMs);
  }

  /**
   * Returns a timestamp for measuring round trips. Unlike `nowMs`, this time also advances between
   * ticks. It stops while a tick is overdue, so that measurements exclude local stalls.
   */
  readUnstalledMs(): number {
    const { tickMs } = this;
    return this.#ticks * tickMs + Math.min(this.#clock.nowMs() - this.#lastTickMs, tickMs);
  }

  /** Returns a timestamp that includes local stalls, so that no round trip seems too short. */
  readRealMs(): number {
    return this.#clock.nowMs();
  }

  /** How long the event loop may just have been blocked, or 0 if it has not missed a tick. */
  get stalledMs(): number {
    const gapMs = Math.max(this.#lastGapMs, this.#clock.nowMs() - this.#lastTickMs);
    return gapMs < 2 * this.tickMs ? 0 : Math.ceil(gapMs);
  }

  tick(): void {
    const realMs = this.#clock.nowMs();
    this.#lastGapMs = realMs - this.#lastTickMs;
    this.nowMs = this.#runningClock.read(realMs);
    this.#lastTickMs = realMs;
    this.#ticks += 1;
  }
}
