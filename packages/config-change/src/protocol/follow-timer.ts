/**
 * Schedules the `follow` messages that a non-member, which gets no heartbeats, sends to poll for
 * decided slots. It polls every member, so that any future leader already knows about it.
 */
import type { Slot } from '@rsl/core/protocol';

const idleIntervalMs = 1_000;
const learningIntervalMs = 100;

export class FollowTimer {
  #sentAtMs = -Infinity;
  #sentThrough: Slot = 0;
  /** True if a reply to the latest poll named a leader. */
  #isLeaderKnown = false;
  /** The poll interval while no leader is known. Doubles with each poll. */
  #backoffMs = learningIntervalMs;

  onLeaderKnown(): void {
    this.#isLeaderKnown = true;
    this.#backoffMs = learningIntervalMs;
  }

  /** Restarts the timer and returns true if a poll is due. The caller must then send `follow`. */
  restartIfDue(learnedThrough: Slot, nowMs: number): boolean {
    const hasAdvanced = learnedThrough > this.#sentThrough;
    const waitMs = this.#isLeaderKnown ? idleIntervalMs : this.#backoffMs;
    if (nowMs - this.#sentAtMs < (hasAdvanced ? learningIntervalMs : waitMs)) return false;
    if (!this.#isLeaderKnown) this.#backoffMs = Math.min(idleIntervalMs, 2 * this.#backoffMs);
    this.#sentAtMs = nowMs;
    this.#sentThrough = learnedThrough;
    this.#isLeaderKnown = false;
    return true;
  }
}
