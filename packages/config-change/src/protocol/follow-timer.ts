/**
 * Schedules the `follow` messages with which a non-member polls for decided slots, since it gets no
 * heartbeats. They go to every member, so that any future leader already knows of the non-member.
 */
import type { Slot } from '@rsl/core/protocol';

/** The poll intervals while idle, and while learning slots. */
const idleIntervalMs = 1_000;
const activeIntervalMs = 100;

export class FollowTimer {
  #sentAtMs = -Infinity;
  #sentThrough: Slot = 0;
  /** A reply to the latest poll named a leader. */
  #isLeaderKnown = false;
  /** The poll interval while no leader is known. Doubles with each poll. */
  #backoffMs = activeIntervalMs;

  onLeaderKnown(): void {
    this.#isLeaderKnown = true;
    this.#backoffMs = activeIntervalMs;
  }

  /** If this returns true, the caller must send `follow`: the timer restarts. */
  isDue(through: Slot, nowMs: number): boolean {
    const hasAdvanced = through > this.#sentThrough;
    const waitMs = this.#isLeaderKnown ? idleIntervalMs : this.#backoffMs;
    if (nowMs - this.#sentAtMs < (hasAdvanced ? activeIntervalMs : waitMs)) return false;
    if (!this.#isLeaderKnown) this.#backoffMs = Math.min(idleIntervalMs, 2 * this.#backoffMs);
    this.#sentAtMs = nowMs;
    this.#sentThrough = through;
    this.#isLeaderKnown = false;
    return true;
  }
}
