/**
 * Schedules the `follow` messages of a non-member, which gets no heartbeats and has to poll. They
 * go to every member, so that the next leader already knows which replicas follow.
 */
import type { Slot } from '@rsl/core/protocol';

/** The poll intervals while idle, and while learning slots. */
const idleIntervalMs = 1_000;
const activeIntervalMs = 100;

export class FollowTimer {
  #sentMs = -Infinity;
  #sentThrough: Slot = 0;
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
    if (nowMs - this.#sentMs < (hasAdvanced ? activeIntervalMs : waitMs)) return false;
    if (!this.#isLeaderKnown) this.#backoffMs = Math.min(idleIntervalMs, 2 * this.#backoffMs);
    this.#sentMs = nowMs;
    this.#sentThrough = through;
    this.#isLeaderKnown = false;
    return true;
  }
}
