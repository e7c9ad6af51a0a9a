import type { Slot } from '@rsl/core/protocol';

/** It says so often that it is there, and that it moves. */
const followMs = 1_000;
const movingMs = 100;

/**
 * How a replica keeps up that is no member: no leader speaks to it, so it asks (R3). It asks every
 * member, for whoever leads next is to know who follows.
 */
export class FollowTimer {
  #askedMs = -Infinity;
  #askedThrough: Slot = 0;
  #isLed = false;
  /** Until it asks again while nobody knows who leads: twice as long each time (L6). */
  #searchMs = movingMs;

  /** Somebody has said who leads. */
  onLeaderKnown(): void {
    this.#isLed = true;
    this.#searchMs = movingMs;
  }

  /** True once when it is time to ask. */
  isDue(through: Slot, nowMs: number): boolean {
    const isMoving = through > this.#askedThrough;
    const quietMs = this.#isLed ? followMs : this.#searchMs;
    if (nowMs - this.#askedMs < (isMoving ? movingMs : quietMs)) return false;
    if (!this.#isLed) this.#searchMs = Math.min(followMs, 2 * this.#searchMs);
    this.#askedMs = nowMs;
    this.#askedThrough = through;
    this.#isLed = false;
    return true;
  }
}
