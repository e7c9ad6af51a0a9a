/**
 * Schedules a non-member's `poll` messages. A non-member gets no heartbeats, so it polls for
 * decided slots. Polls go to every member, so that any future leader already knows the non-member.
 */
import type { Slot } from '@rsl/core';

const idleIntervalMs = 1_000;
/** The interval while the non-member keeps receiving new slots. */
const learningIntervalMs = 100;

export class PollTimer {
  #polledAtMs = -Infinity;
  #learnedAtLastPoll: Slot = 0;
  /** True if a reply to the latest poll named a leader. */
  #isLeaderKnown = false;
  /** The poll interval while no leader is known. Doubles with each poll. */
  #backoffMs = learningIntervalMs;

  onLeaderKnown(): void {
    this.#isLeaderKnown = true;
    this.#backoffMs = learningIntervalMs;
  }

  /** If a poll is due, restarts the timer and returns true. The caller must then send `poll`. */
  restartIfDue(learnedThrough: Slot, nowMs: number): boolean {
    const hasAdvanced = learnedThrough > this.#learnedAtLastPoll;
    const waitMs = this.#isLeaderKnown ? idleIntervalMs : this.#backoffMs;
    if (nowMs - this.#polledAtMs < (hasAdvanced ? learningIntervalMs : waitMs)) return false;
    if (!this.#isLeaderKnown) this.#backoffMs = Math.min(idleIntervalMs, 2 * this.#backoffMs);
    this.#polledAtMs = nowMs;
    this.#learnedAtLastPoll = learnedThrough;
    this.#isLeaderKnown = false;
    return true;
  }
}
